"""Django's backend for MySQL, with the application that test_django.py gives to its backend for PostgreSQL."""

import sys
from pathlib import Path

import pytest
from mysql_database import HOST, USER, Database
from test_django import ADMIN, MODELS, SESSION, SETTINGS, URLS

MYSQL_SETTINGS = """
DATABASES["default"] |= {{"ENGINE": "django.db.backends.mysql", "OPTIONS": {{}}}}
INSTALLED_APPS += ["django.contrib.sites", "django.contrib.flatpages", "django.contrib.redirects"]
SITE_ID = 1
TIME_ZONE = "{zone}"
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
"""

# MySQL does not tell the ids of rows that are inserted together.
MYSQL_SESSION = SESSION.replace("\nItem.objects.bulk", '\nshelves = Shelf.objects.order_by("name")\nItem.objects.bulk')

pytestmark = pytest.mark.timeout(300)


class Project:
    def __init__(self, database: Database, root: Path) -> None:
        self.database = database
        self.root = root

    def run(self, *arguments: str) -> str:
        variables = {"DJANGO_SETTINGS_MODULE": "settings", "PYTHONPATH": str(self.root)}
        return self.database.run(sys.executable, *arguments, directory=self.root, **variables)

    def manage(self, *arguments: str) -> str:
        return self.run("-m", "django", *arguments)


@pytest.fixture(scope="module")
def project(module_db: Database, tmp_path_factory: pytest.TempPathFactory, target: str) -> Project:
    root = tmp_path_factory.mktemp("django")
    address = {"host": HOST, "port": module_db.port, "user": USER, "password": "", "database": module_db.name}
    settings = SETTINGS.format(**address, schema="")
    # MariaDB knows zones by their names only after an administrator has loaded them.
    settings += MYSQL_SETTINGS.format(zone="UTC" if target == "mariadb" else "Europe/Berlin")
    (root / "shop").mkdir()
    for name, text in {
        "settings.py": settings, "urls.py": URLS, "session.py": MYSQL_SESSION,
        "shop/__init__.py": "", "shop/models.py": MODELS, "shop/admin.py": ADMIN,
    }.items():  # fmt: skip
        (root / name).write_text(text)
    project = Project(module_db, root)
    project.manage("makemigrations", "shop")
    assert "Applying shop.0001_initial... OK" in project.manage("migrate")
    return project


def test_the_orm_and_the_admin(project: Project) -> None:
    assert project.run("session.py") == "done\n"


def test_inspectdb(project: Project) -> None:
    models = project.manage("inspectdb")
    for line in (
        "price = models.DecimalField(max_digits=8, decimal_places=2)",
        "shelf = models.ForeignKey('ShopShelf', models.DO_NOTHING)",
        "name = models.CharField(unique=True, max_length=30)",
        "data = models.JSONField()",
        "action_flag = models.PositiveSmallIntegerField()",
        "unique_together = (('item', 'label'),)",
    ):
        assert line in models
    assert "Unable to inspect" not in models and "is a guess" not in models


def test_a_later_migration_and_the_way_back(project: Project) -> None:
    later = MODELS.replace("max_length=30, unique=True", "max_length=60, db_index=True, db_comment='On the front'")
    later = later.replace("CASCADE,", "CASCADE, null=True, db_column='place',").replace("price__gte=0", "price__gte=-1")
    later += "    id = models.AutoField(primary_key=True)\n    rank = models.PositiveIntegerField(default=3)\n"
    (project.root / "shop" / "models.py").write_text(later)
    project.manage("makemigrations", "shop", "--name", "later")
    assert "Applying shop.0002_later... OK" in project.manage("migrate")
    assert project.database.ask("SELECT count(*) FROM shop_label WHERE `rank` <> 3") == [(0,)]
    project.manage("flush", "--no-input")
    project.manage("migrate", "shop", "zero")
    assert project.database.ask("SHOW TABLES LIKE 'shop%'") == []
