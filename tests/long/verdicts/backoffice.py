# Django's admin for tests/long/verdicts/run, with the accounts user0 to user5. It writes each attempt to log in to logins.log.
from django.conf import settings
from django.contrib import admin, auth
from django.core.management import call_command
from django.core.wsgi import get_wsgi_application
from django.db import connection
from django.urls import path

settings.configure(
    ROOT_URLCONF=__name__,
    ALLOWED_HOSTS=["127.0.0.1"],
    SECRET_KEY="unused",
    STATIC_URL="/static/",
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db.sqlite3"}},
    # The default hasher would decide the rate.
    PASSWORD_HASHERS=["django.contrib.auth.hashers.MD5PasswordHasher"],
    INSTALLED_APPS=[f"django.contrib.{app}" for app in ("admin", "auth", "contenttypes", "sessions")],
    MIDDLEWARE=[
        "django.contrib.sessions.middleware.SessionMiddleware",
        "django.middleware.csrf.CsrfViewMiddleware",
        "django.contrib.auth.middleware.AuthenticationMiddleware",
    ],
    TEMPLATES=[{
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "APP_DIRS": True,
        "OPTIONS": {"context_processors": ["django.contrib.auth.context_processors.auth"]},
    }],
)
application = get_wsgi_application()
urlpatterns = [path("admin/", admin.site.urls)]

if not connection.introspection.table_names():
    call_command("migrate", verbosity=0)
    for number in range(6):
        auth.get_user_model().objects.create_superuser(f"user{number}", "", "right-password")
connection.close()

logins = open("logins.log", "w", buffering=1)
auth.user_logged_in.connect(lambda user, **_: print("accepted", user, file=logins), weak=False)
auth.user_login_failed.connect(lambda credentials, **_: print("refused", credentials["username"], file=logins), weak=False)
