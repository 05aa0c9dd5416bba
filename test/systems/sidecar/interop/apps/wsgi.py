"""django_app.py for gunicorn, with the recipe's health page, which must escape a redirect to HTTPS."""
from django.core.wsgi import get_wsgi_application
from django_app import settings

settings.MIDDLEWARE[:0] = ["mesh.Ready", "django.middleware.security.SecurityMiddleware"]
settings.SECURE_SSL_REDIRECT = True
settings.SECURE_REDIRECT_EXEMPT = ["^(?!ready)"]
application = get_wsgi_application()
