"""What a side may read under Haven instead, by scenario. docs/reference/proxy.md lists these differences."""

_RESPONSES: tuple[str, ...] = ("length", "chunked", "until-close")

ALLOWED: dict[str, dict[str, str]] = {
    # A reset means that data was cut short. Without a length, a FIN would pass for the end of the response.
    **{f"{state}-server-{end}": {"client": "RST"} for state in _RESPONSES for end in ("resets", "timeout")},
    **{f"{state}-server-{end}": {"client": "RST"} for state in _RESPONSES[:2] for end in ("closes", "half-closes")},
    # Nothing is cut short when an idle tunnel ends.
    **{
        f"tunnel-{end}": {"server": "FIN"}
        for end in ("tunnel-timeout", "both-timeouts", "server-timeout", "server-timeout-silent")
    },
    # HAProxy discards what the client sends after the server's FIN.
    "tunnel-server-half-closes": {"server": "late FIN"},
    # An upload that fails gets a status, where HAProxy just closes.
    "uploading-client-half-closes": {"client": "400 FIN"},
    "uploading-server-resets": {"client": "502 FIN"},
    # HAProxy 2.6 leaves a stalled upload to the server's timeout.
    "uploading-client-timeout": {"client": "408 FIN", "server": "RST"},
}
