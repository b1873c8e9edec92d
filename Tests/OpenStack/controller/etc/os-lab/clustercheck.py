"""Answers 200 on port 9200 while this Galera node is synced. Debian has no clustercheck."""

import http.server

import pymysql

SYNCED: str = "4"


def is_synced() -> bool:
    try:
        with pymysql.connect(unix_socket="/run/mysqld/mysqld.sock", user="root", read_timeout=2) as database:
            cursor: pymysql.cursors.Cursor = database.cursor()
            cursor.execute("show status like 'wsrep_local_state'")
            return any(value == SYNCED for _, value in cursor.fetchall())
    except pymysql.Error:
        return False


class Check(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response_only(200 if is_synced() else 503)
        self.send_header("Content-Length", "0")
        self.end_headers()


http.server.ThreadingHTTPServer(("$address", 9200), Check).serve_forever()
