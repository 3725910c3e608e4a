"""Microsoft's backend for Django, with the application that test_django.py gives to the backend for PostgreSQL."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from tds_site import HOST, PASSWORD, USER, Site, microsoft_driver
from test_django import ADMIN, MODELS, SESSION, SETTINGS, URLS

OWN_SETTINGS = """
DATABASES["default"] |= {{"ENGINE": "mssql", "HOST": "{host},{port}", "PORT": "", "OPTIONS": {{
    "driver": "{driver}", "host_is_server": True, "extra_params": "TrustServerCertificate=yes"}}}}
TIME_ZONE = "UTC"
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
"""
# The backend neither tells the ids of rows that are inserted together, nor looks into arrays of JSON.
OWN_SESSION = SESSION.replace("\nItem.objects.bulk", '\nshelves = Shelf.objects.order_by("name")\nItem.objects.bulk')
OWN_SESSION = OWN_SESSION.replace('data__t__contains=["a"]', 'data__has_key="t"')

pytestmark = pytest.mark.timeout(300)


def run(root: Path, *arguments: str) -> str:
    variables = os.environ | {"DJANGO_SETTINGS_MODULE": "settings", "PYTHONPATH": str(root)}
    command = [sys.executable, *arguments]
    done = subprocess.run(command, cwd=root, env=variables, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr[-3000:]
    return done.stdout


def test_migrations_the_orm_and_the_admin(tds_site: Site, tmp_path: Path) -> None:
    tds_site.run("CREATE DATABASE django")
    address = {"host": HOST, "port": tds_site.port}
    settings = SETTINGS.format(**address, user=USER, password=PASSWORD, database="django", schema="")
    settings += OWN_SETTINGS.format(**address, driver=microsoft_driver())
    (tmp_path / "shop").mkdir()
    for name, text in {
        "settings.py": settings, "urls.py": URLS, "session.py": OWN_SESSION,
        "shop/__init__.py": "", "shop/models.py": MODELS, "shop/admin.py": ADMIN,
    }.items():  # fmt: skip
        (tmp_path / name).write_text(text)
    run(tmp_path, "-m", "django", "makemigrations", "shop")
    assert "Applying shop.0001_initial... OK" in run(tmp_path, "-m", "django", "migrate")
    assert run(tmp_path, "session.py") == "done\n"
    models = run(tmp_path, "-m", "django", "inspectdb", "shop_item")
    assert "shelf = models.ForeignKey('ShopShelf', models.DO_NOTHING)" in models
    assert "price = models.DecimalField(max_digits=8, decimal_places=2)" in models
    assert "Unapplying shop.0001_initial... OK" in run(tmp_path, "-m", "django", "migrate", "shop", "zero")
