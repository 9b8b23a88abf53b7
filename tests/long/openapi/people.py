"""people.py PORT: Django's users and groups behind Django REST framework, which serves its document as YAML."""
import sys

import django
from django.conf import settings
from django.core.management import call_command

settings.configure(
    ROOT_URLCONF=__name__,
    SECRET_KEY="test",
    ALLOWED_HOSTS=["127.0.0.1"],
    INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes", "rest_framework"],
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "people.db"}},
    PASSWORD_HASHERS=["django.contrib.auth.hashers.MD5PasswordHasher"],
    REST_FRAMEWORK={
        "DEFAULT_AUTHENTICATION_CLASSES": ["rest_framework.authentication.BasicAuthentication"],
        "DEFAULT_PERMISSION_CLASSES": ["rest_framework.permissions.IsAuthenticated"],
        "DEFAULT_PAGINATION_CLASS": "rest_framework.pagination.PageNumberPagination",
        "PAGE_SIZE": 10,
    },
)
django.setup()

from django.contrib.auth.models import Group, User  # noqa: E402
from django.urls import include, path  # noqa: E402
from rest_framework import routers, schemas, serializers, viewsets  # noqa: E402


def create_view(model: type, fields: list[str], key: str) -> type:
    meta = type("Meta", (), {"model": model, "fields": fields})
    serializer = type(f"{model.__name__}Serializer", (serializers.ModelSerializer,), {"Meta": meta})
    members = {"queryset": model.objects.order_by("id"), "serializer_class": serializer, "lookup_field": key}
    return type(f"{model.__name__}ViewSet", (viewsets.ModelViewSet,), members)


router = routers.SimpleRouter()
router.register("groups", create_view(Group, ["id", "name"], "pk"))
router.register("users", create_view(User, ["id", "username", "email"], "username"))
urlpatterns = [
    path("api/", include(router.urls)),
    path("schema/", schemas.get_schema_view(title="People", public=True, permission_classes=[])),
]

call_command("migrate", verbosity=0)
User.objects.create_user("ada", password="open-sesame")
Group.objects.create(name="staff")
call_command("runserver", f"127.0.0.1:{sys.argv[1]}", use_reloader=False)
