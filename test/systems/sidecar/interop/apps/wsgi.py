"""django_app.py for gunicorn, with the recipe's health page."""
import django_app
import mesh
from django.core.wsgi import get_wsgi_application
from django.urls import path

django_app.urlpatterns.append(path("ready", mesh.ready))
application = get_wsgi_application()
