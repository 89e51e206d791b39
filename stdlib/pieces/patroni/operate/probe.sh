# shellcheck shell=sh
# Asks Patroni and PostgreSQL.
/usr/bin/python3 - <<'END' || exit
import json, os, socket

api = socket.create_connection(("127.0.0.1", int(os.environ.get("API_PORT", 8008))), 6)
if os.environ.get("MEMBER_TLS"):
    import ssl

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.load_verify_locations("/run/patroni/authority.pem")
    api = context.wrap_socket(api)
with api:
    api.sendall(b"GET /patroni HTTP/1.0\r\n\r\n")
    own = json.loads(api.makefile("rb").read().split(b"\r\n\r\n", 1)[1])
if own["state"] != "running":
    print("unhealthy Patroni reports the state:", own["state"])
    raise SystemExit
primary = own["role"] in ("primary", "master")
print("release %d.%d" % divmod(own["server_version"], 10000))
print("role", "primary" if primary else "sync standby" if own.get("sync_standby") else "replica")
streaming = [replica for replica in own.get("replication", []) if replica["state"] == "streaming"]
for replica in streaming:
    print("replica", replica["application_name"])
if own.get("xlog", {}).get("paused"):
    print("unhealthy its replay of WAL is paused")
if primary:
    print("primary")
    if own.get("pause"):
        print("no-failover Patroni is paused until you run `patronictl resume`")

if os.environ["HACC_AS_CLIENT"]:
    import psycopg2

    user = os.environ["DATABASE"]
    try:
        session = psycopg2.connect(host="127.0.0.1", user=user, dbname=user, password=os.environ["APP_PASSWORD"], connect_timeout=6)
    except psycopg2.Error as error:
        print(f"unavailable the user {user} cannot log in:", str(error).split("FATAL:")[-1].strip())
        if "too many" in str(error) or "connection slots" in str(error):
            print("advice close idle clients, or raise connections= of the piece")
        elif "FATAL:" in str(error):
            print("advice the login or its database was changed outside the topology: undo that, or load a backup with hacc restore")
        raise SystemExit
    cursor = session.cursor()
    cursor.execute("SELECT current_setting('transaction_read_only')::bool, current_setting('synchronous_standby_names')")
    read_only, synchronous = cursor.fetchone()
    session.close()
    if primary and read_only:
        print(f"unavailable the transactions of the user {user} are read-only")
    if primary and not synchronous and not streaming:
        print("warning the primary has no replica, so new commits are on one disk")
    if primary and synchronous and all(replica["sync_state"] == "async" for replica in streaming):
        print("unavailable commits wait for a synchronous replica")
END
# The containers of earlier releases lack this file.
[ -z "$HACC_AS_CLIENT" ] || [ ! -e /etc/hacc/files/drift ] || timeout 10 /etc/hacc/files/drift || echo 'uncompared the users and settings were not compared'
[ -z "${PGBACKREST_CONFIG-}" ] || /etc/hacc/files/archive probe
