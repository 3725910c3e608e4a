"""Pages of Django's admin over the tables of shop.sql."""

import os
import re

import django
from django.conf import settings
from django.contrib import admin
from django.contrib.auth import get_user_model
from django.core.management import call_command
from django.db import models
from django.test import Client
from django.urls import path
from operations import ROW_COUNT, serve

PROCESSORS = [
    "django.template.context_processors.request",
    "django.contrib.auth.context_processors.auth",
    "django.contrib.messages.context_processors.messages",
]
ENGINE = "django.template.backends.django.DjangoTemplates"
settings.configure(
    SECRET_KEY=os.urandom(16).hex(),
    ALLOWED_HOSTS=["testserver"],
    ROOT_URLCONF=__name__,
    STATIC_URL="/static/",
    TIME_ZONE="UTC",
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"]}},
    INSTALLED_APPS=[f"django.contrib.{name}" for name in ("admin", "auth", "contenttypes", "sessions", "messages")],
    MIDDLEWARE=[
        "django.contrib.sessions.middleware.SessionMiddleware",
        "django.contrib.auth.middleware.AuthenticationMiddleware",
        "django.contrib.messages.middleware.MessageMiddleware",
    ],
    TEMPLATES=[{"BACKEND": ENGINE, "APP_DIRS": True, "OPTIONS": {"context_processors": PROCESSORS}}],
)
django.setup()


class Customer(models.Model):
    mail = models.CharField(max_length=80, unique=True)
    city = models.CharField(max_length=40)

    class Meta:
        app_label, db_table = "auth", "customer"


class Purchase(models.Model):
    customer = models.ForeignKey(Customer, models.CASCADE)
    placed = models.DateTimeField()
    state = models.CharField(max_length=10, choices={"open": "open", "sent": "sent"})
    note = models.TextField()

    class Meta:
        app_label, db_table = "auth", "purchase"


class Item(models.Model):
    purchase = models.ForeignKey(Purchase, models.CASCADE)
    article = models.IntegerField()
    cents = models.IntegerField()

    class Meta:
        app_label, db_table = "auth", "item"


class Items(admin.TabularInline):
    model = Item


admin.site.register(Customer, search_fields=["mail"], ordering=["mail"])
admin.site.register(Item, list_display=["id", "purchase"], list_select_related=["purchase__customer"])
admin.site.register(
    Purchase,
    list_display=["id", "customer", "placed"],
    list_filter=["state"],
    date_hierarchy="placed",
    ordering=["-placed"],
    raw_id_fields=["customer"],
    inlines=[Items],
    show_full_result_count=False,
)
urlpatterns = [path("", admin.site.urls)]
client = Client()


def links(page: str) -> list[str]:
    response = client.get(f"/auth/{page}")
    assert response.status_code == 200, response
    return sorted(re.findall(r"/\w+/\d+/change/", response.content.decode()))


call_command("migrate", verbosity=0, skip_checks=True)
client.force_login(get_user_model().objects.create_superuser("admin"))
serve(
    {
        "list": lambda _: links("purchase/"),
        "list-of-joins": lambda run: links(f"item/?p={run + 1}"),
        "filter": lambda _: links("purchase/?state__exact=open"),
        "filter-by-key": lambda run: links(f"purchase/?customer__id__exact={run + 1}"),
        "one-day": lambda run: links(f"purchase/?placed__year=2023&placed__month=1&placed__day={run % 28 + 1}"),
        "search": lambda run: links(f"customer/?q=c{run + 100}"),
        "form": lambda run: links(f"purchase/{ROW_COUNT - run}/change/"),
        "save": lambda run: client.post(f"/auth/customer/{run + 1}/change/", {"mail": f"n{run}", "city": "x"}).url,
        "confirm-delete": lambda run: links(f"customer/{run + 1}/delete/"),
    }
)
