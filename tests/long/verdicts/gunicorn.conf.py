# One synchronous worker, and an access log like that of nginx.conf. Gunicorn's own format has only whole seconds.
wsgi_app = "shop:application"
preload_app = True
workers = 1
access_log_format = "%(L)s %(s)s"
logconfig_dict = {
    "formatters": {"timed": {"format": "%(created).3f %(message)s"}},
    "handlers": {"file": {"class": "logging.FileHandler", "filename": "access.log", "formatter": "timed"}},
    "loggers": {"gunicorn.access": {"level": "INFO", "handlers": ["file"], "propagate": False}},
    "root": {},
}
