SECRET_KEY = "$password"
ALLOWED_HOSTS = ["*"]
WEBROOT = "/"
OPENSTACK_KEYSTONE_URL = "https://$vip:5000/v3"
OPENSTACK_SSL_CACERT = "/etc/os-lab/ca.pem"
SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
# A session lives in the memory of one controller, so a login works only with the listener's cookie persistence.
CACHES = {"default": {"BACKEND": "django.core.cache.backends.locmem.LocMemCache"}}
SESSION_ENGINE = "django.contrib.sessions.backends.cache"
