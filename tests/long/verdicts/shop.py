# A Django site for tests/long/verdicts/run. With one synchronous worker, /limited answers at most 10 requests a second.
import time

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.urls import path


def home(request):
    return HttpResponse("Hello")


def limited(request):
    time.sleep(0.1)
    return home(request)


urlpatterns = [path("", home), path("limited", limited)]
settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["127.0.0.1"], SECRET_KEY="unused")
application = get_wsgi_application()
