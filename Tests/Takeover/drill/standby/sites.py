"""Pairs as tutorials set them up: one for each common resource agent, and a unit, a process and a listener."""

from dataclasses import dataclass

from .defects import (
    DISK,
    HEALTHY,
    REVERSE_PATH,
    ROUTE,
    Defect,
    certificate,
    configuration,
    firewall,
    mount_point,
    only_at,
    owner,
    package,
    renamed,
    reset,
    taken,
    unit_file,
    user,
)

ADDRESS: str = "10.99.0.30"
# Scripts and resources name the shared disk by this word.
SHARED_DISK: str = "SHARED_DISK"
PEM: str = "/etc/ssl/site.pem"
POSTGRESQL: str = "$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)"

VIP: str = f"VIP ocf:heartbeat:IPaddr2 ip={ADDRESS} cidr_netmask=24"
WEB: str = 'Web process command="/usr/bin/python3 -m http.server --directory {} 8000"'
PAGE: str = "mkdir -p /srv/www && echo served >/srv/www/index.html"
ACCOUNT: str = "useradd --system app"
SCRIPT: str = (
    f"{ACCOUNT} && {PAGE} && mkdir -p /opt/app /etc/app && echo 'port=8000' >/etc/app/app.conf"
    " && printf '%s\\n' '#!/bin/sh -e' '. \"$1\"' 'exec python3 -m http.server --directory /srv/www $port'"
    " >/opt/app/run && chmod 755 /opt/app/run"
)
SCRIPT_DEFECTS: tuple[Defect, ...] = (
    Defect("package", "rm /opt/app/run"),
    user("app"),
    *configuration("/etc/app/app.conf"),
    mount_point("/srv/www"),
)


@dataclass(frozen=True)
class Site:
    name: str
    # The arguments of `haven resource create` for each member of the group, as shell words.
    resources: tuple[str, ...]
    port: int
    # Runs on the client, and succeeds while the site serves.
    request: str
    own_defects: tuple[Defect, ...]
    # Runs on both nodes, which have a certificate in PEM.
    prepare: str = "true"
    # Runs once, while the shared disk is mounted at /mnt; None for a site without one.
    fill_disk: str | None = None
    # Further `haven` commands.
    commands: tuple[str, ...] = ()
    has_systemd: bool = False

    @property
    def defects(self) -> tuple[Defect, ...]:
        disk = () if self.fill_disk is None else (DISK,)
        return HEALTHY, *self.own_defects, *disk, ROUTE, firewall(self.port)


def page(port: int, scheme: str = "http") -> str:
    return f"curl -fksm2 {scheme}://{ADDRESS}:{port}/ | grep -q served"


def greeting(port: int, text: str, connection: str = "TCP", options: str = "") -> str:
    return f"timeout 3 socat -T1 -u {connection}:{ADDRESS}:{port}{options} - | grep -qa '{text}'"


def file_system(directory: str) -> str:
    return f"Data ocf:heartbeat:Filesystem device={SHARED_DISK} directory={directory} fstype=ext4"


def write(path: str, *lines: str) -> str:
    return "printf '%s\\n' " + " ".join(f"'{line}'" for line in lines) + f" >{path}"


def around_page(name: str, *resources: str) -> Site:
    """For an agent that serves no client itself; `WEB` stands for the service in its group."""
    members = tuple(resource.format("/srv/www") if resource == WEB else resource for resource in resources)
    return Site(name, members, 8000, page(8000), (), PAGE)


WEB_SITES: tuple[Site, ...] = (
    Site(
        "apache",
        (VIP, "Web ocf:heartbeat:apache configfile=/etc/apache2/apache2.conf statusurl=http://localhost/server-status"),
        443,
        page(443, "https"),
        (
            package("/usr/sbin/apache2"),
            user("www-data"),
            *configuration("/etc/apache2/sites-enabled/site.conf"),
            certificate(PEM),
            mount_point("/srv/www"),
            taken(443),
            reset(443),
        ),
        f"{PAGE} && a2enmod -q ssl && "
        + write(
            "/etc/apache2/sites-enabled/site.conf",
            "<VirtualHost *:443>",
            "DocumentRoot /srv/www",
            "SSLEngine on",
            f"SSLCertificateFile {PEM}",
            "<Directory /srv/www>",
            "Require all granted",
            "</Directory>",
            "</VirtualHost>",
        ),
    ),
    Site(
        "nginx",
        (VIP, "Web ocf:heartbeat:nginx configfile=/etc/nginx/nginx.conf"),
        443,
        page(443, "https"),
        (
            package("/usr/sbin/nginx"),
            user("www-data"),
            *configuration("/etc/nginx/sites-enabled/site"),
            certificate(PEM),
            mount_point("/srv/www"),
            taken(443),
            only_at(ADDRESS, 443),
            renamed("/etc/nginx/sites-enabled/site"),
        ),
        f"{PAGE} && "
        + write(
            "/etc/nginx/sites-enabled/site",
            f"server {{ listen {ADDRESS}:443 ssl; root /srv/www;",
            f"ssl_certificate {PEM}; ssl_certificate_key {PEM}; }}",
        ),
    ),
    Site(
        "Squid",
        (
            VIP,
            (
                "Proxy ocf:heartbeat:Squid squid_exe=/usr/sbin/squid squid_conf=/etc/squid/squid.conf"
                " squid_pidfile=/run/squid.pid squid_port=3128"
            ),
        ),
        3128,
        f"curl -sim2 http://{ADDRESS}:3128/ | grep -qi '^server: squid'",
        (package("/usr/sbin/squid"), user("proxy"), *configuration("/etc/squid/squid.conf")),
        "echo 'http_port 3128' >/etc/squid/squid.conf && echo 'dns_nameservers 127.0.0.1' >>/etc/squid/squid.conf",
    ),
)

DATABASE_SITES: tuple[Site, ...] = (
    Site(
        "mysql",
        (
            file_system("/srv/mysql"),
            VIP,
            (
                "Database ocf:heartbeat:mysql binary=/usr/bin/mysqld_safe config=/etc/mysql/site.cnf datadir=/srv/mysql"
                " pid=/run/mysqld/mysqld.pid socket=/run/mysqld/mysqld.sock op start timeout=120s"
            ),
        ),
        3306,
        greeting(3306, "MariaDB"),
        (
            package("/usr/sbin/mariadbd"),
            user("mysql"),
            *configuration("/etc/mysql/site.cnf"),
            certificate(PEM),
            mount_point("/srv/mysql"),
        ),
        "mkdir /srv/mysql && install -d -o mysql /var/log/mysql && "
        + write(
            "/etc/mysql/site.cnf",
            "[mysqld]",
            "skip-name-resolve",
            "innodb-log-file-size=8M",
            f"ssl-cert={PEM}",
            f"ssl-key={PEM}",
        ),
        "mariadb-install-db --defaults-file=/etc/mysql/site.cnf --user=mysql --datadir=/mnt",
    ),
    Site(
        "pgsql",
        (
            file_system("/srv/postgresql"),
            (
                f"Database ocf:heartbeat:pgsql pgctl={POSTGRESQL}/pg_ctl pgdata=/srv/postgresql/data"
                " socketdir=/run/postgresql op start timeout=120s"
            ),
            VIP,
        ),
        5432,
        f"pg_isready -qt2 -h {ADDRESS}",
        (
            package(f"{POSTGRESQL}/pg_ctl"),
            user("postgres"),
            certificate("/etc/ssl/database.pem"),
            mount_point("/srv/postgresql"),
        ),
        f"mkdir /srv/postgresql && install -o postgres -m 600 {PEM} /etc/ssl/database.pem",
        f"install -d -o postgres /mnt/data && runuser -u postgres -- {POSTGRESQL}/initdb -N /mnt/data"
        " && printf \"%s = '%s'\\n\" listen_addresses '*' ssl on ssl_cert_file /etc/ssl/database.pem"
        " ssl_key_file /etc/ssl/database.pem >>/mnt/data/postgresql.conf",
    ),
    Site(
        "slapd",
        (
            VIP,
            (
                "Directory ocf:heartbeat:slapd config=/etc/ldap/site.conf user=openldap group=openldap"
                " pidfile=/run/slapd/slapd.pid ignore_suffix=dc=site"
            ),
        ),
        389,
        f"timeout 3 ldapsearch -x -H ldap://{ADDRESS} -s base -b '' >/dev/null",
        (package("/usr/sbin/slapd"), user("openldap"), *configuration("/etc/ldap/site.conf"), certificate(PEM)),
        "install -d -o openldap /run/slapd /srv/ldap && "
        + write(
            "/etc/ldap/site.conf",
            "include /etc/ldap/schema/core.schema",
            "pidfile /run/slapd/slapd.pid",
            f"TLSCertificateFile {PEM}",
            f"TLSCertificateKeyFile {PEM}",
            "database ldif",
            'suffix "dc=site"',
            "directory /srv/ldap",
        ),
    ),
)

NETWORK_SITES: tuple[Site, ...] = (
    Site(
        "named",
        (VIP, "Names ocf:heartbeat:named named_user=bind named_config=/etc/bind/site.conf"),
        53,
        f"host -T -W2 localhost {ADDRESS}",
        (package("/usr/sbin/named"), user("bind"), *configuration("/etc/bind/site.conf")),
        "install -d -o bind /run/named && "
        + write(
            "/etc/bind/site.conf",
            'options { directory "/var/cache/bind"; recursion no; dnssec-validation no; };',
            'zone "localhost" { type master; file "/etc/bind/db.local"; };',
        ),
    ),
    Site(
        "postfix",
        (VIP, "Mail ocf:heartbeat:postfix config_dir=/etc/postfix"),
        25,
        greeting(25, "^220"),
        (package("/usr/sbin/postfix"), user("postfix"), *configuration("/etc/postfix/main.cf")),
        write(
            "/etc/postfix/main.cf",
            "compatibility_level = 3.6",
            "myhostname = mail.example.org",
            "inet_protocols = ipv4",
            "smtpd_peername_lookup = no",
            "alias_maps =",
        ),
    ),
    Site(
        "dovecot",
        (VIP, "Mail ocf:heartbeat:dovecot config_file=/etc/dovecot/dovecot.conf"),
        993,
        greeting(993, "OK", "OPENSSL", ",verify=0"),
        (package("/usr/sbin/dovecot"), user("dovenull"), *configuration("/etc/dovecot/dovecot.conf"), certificate(PEM)),
        write(
            "/etc/dovecot/dovecot.conf",
            "protocols = imap",
            "listen = *",
            f"ssl_cert = <{PEM}",
            f"ssl_key = <{PEM}",
            "passdb {",
            "driver = pam",
            "}",
        ),
    ),
    Site(
        "vsftpd",
        (VIP, "Files ocf:heartbeat:vsftpd binpath=vsftpd conffile=/etc/vsftpd.conf"),
        21,
        greeting(21, "^220"),
        (package("/usr/sbin/vsftpd"), user("ftp"), *configuration("/etc/vsftpd.conf"), certificate(PEM)),
        "mkdir -p /run/vsftpd/empty && "
        + write(
            "/etc/vsftpd.conf",
            "listen=YES",
            "background=YES",
            "anonymous_enable=YES",
            "seccomp_sandbox=NO",
            "ssl_enable=YES",
            f"rsa_cert_file={PEM}",
        ),
    ),
    Site(
        "rsyncd",
        (VIP, "Files ocf:heartbeat:rsyncd conffile=/etc/rsyncd.conf"),
        873,
        f"timeout 3 rsync rsync://{ADDRESS}/www/ | grep -q index.html",
        (package("/usr/bin/rsync"), user("app"), *configuration("/etc/rsyncd.conf"), mount_point("/srv/www")),
        f"{PAGE} && {ACCOUNT} && "
        + write(
            "/etc/rsyncd.conf",
            "pid file = /run/rsyncd.pid",
            "reverse lookup = no",
            "[www]",
            "path = /srv/www",
            "uid = app",
        ),
    ),
)

HELPER_SITES: tuple[Site, ...] = (
    Site(
        "Filesystem",
        (file_system("/srv/data"), WEB.format("/srv/data"), VIP),
        8000,
        page(8000),
        (mount_point("/srv/data"),),
        "mkdir /srv/data",
        "echo served >/mnt/index.html",
    ),
    Site(
        "symlink",
        (
            file_system("/srv/data"),
            "Logs ocf:heartbeat:symlink link=/var/log/app target=/srv/data/log",
            "Settings ocf:heartbeat:symlink link=/etc/app/shared.conf target=/srv/data/app.conf",
            (
                "App ocf:heartbeat:anything binfile=/opt/app/run cmdline_options=/etc/app/shared.conf"
                " logfile=/var/log/app/out.log"
            ),
            VIP,
        ),
        8000,
        page(8000),
        (Defect("package", "rm /opt/app/run"), Defect("configuration", "rm -r /etc/app")),
        f"{SCRIPT} && mkdir /srv/data",
        "mkdir /mnt/log && cp /etc/app/app.conf /mnt",
    ),
    Site(
        "anything",
        (VIP, "App ocf:heartbeat:anything binfile=/opt/app/run cmdline_options=/etc/app/app.conf user=app"),
        8000,
        page(8000),
        SCRIPT_DEFECTS,
        SCRIPT,
    ),
    around_page(
        "Route",
        VIP,
        "Backup ocf:heartbeat:Route destination=192.168.7.0/24 device=eth2 gateway=10.99.2.250",
        f"Replies ocf:heartbeat:Route destination=192.168.8.0/24 device=eth0 source={ADDRESS}",
        WEB,
    ),
    around_page("IPsrcaddr", VIP, f"Source ocf:heartbeat:IPsrcaddr ipaddress={ADDRESS} cidr_netmask=24", WEB),
)

NATIVE_SITES: tuple[Site, ...] = (
    Site(
        "unit",
        (VIP, "App systemd:app"),
        8000,
        page(8000),
        (*SCRIPT_DEFECTS, unit_file("unit-file", "app"), unit_file("required-unit", "helper")),
        f"{SCRIPT} && "
        + write("/etc/systemd/system/helper.service", "[Service]", "Type=oneshot", "ExecStart=/bin/true")
        + " && "
        + write(
            "/etc/systemd/system/app.service",
            "[Unit]",
            "Requires=helper.service",
            "[Service]",
            "User=app",
            "ExecStart=/opt/app/run /etc/app/app.conf",
        )
        + " && systemctl daemon-reload",
        has_systemd=True,
    ),
    Site(
        "process",
        (VIP, 'App process command="/opt/app/run /etc/app/app.conf" user=app'),
        8000,
        page(8000),
        (
            *SCRIPT_DEFECTS,
            taken(8000),
            owner("/etc/app/app.conf"),
            Defect("interpreter", "ln -sf none /opt/app/sh"),
            Defect("group", "gpasswd --delete app staff"),
            Defect("log-directory", "rmdir /var/log/app/web"),
        ),
        f"{SCRIPT} && chown app: /etc/app/app.conf && ln -s /bin/sh /opt/app && sed -i 1s,/bin,/opt/app, /opt/app/run"
        " && gpasswd --add app staff && chgrp staff /opt/app/run && chmod 750 /opt/app/run"
        " && install -d -o app /var/log/app/web && echo 'exec 2>>/var/log/app/web/error.log' >>/etc/app/app.conf",
    ),
    Site(
        "listener",
        (VIP,),
        443,
        page(443, "https"),
        # A running proxy keeps the certificate that it has read.
        (Defect("certificate", f"rm {PEM} && haven cluster stop && haven cluster start --wait"), REVERSE_PATH),
        f"{PAGE} && setsid -f python3 -m http.server --directory /srv/www 8000 >/dev/null 2>&1",
        commands=(
            f"lb listener create web bind={ADDRESS}:443 mode=http crt={PEM}",
            "lb server add web ctl1 10.99.0.11:8000 check",
            "lb server add web ctl2 10.99.0.12:8000 check",
        ),
    ),
)

SITES: tuple[Site, ...] = (*WEB_SITES, *DATABASE_SITES, *NETWORK_SITES, *HELPER_SITES, *NATIVE_SITES)
