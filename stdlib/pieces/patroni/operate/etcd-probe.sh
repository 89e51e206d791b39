# shellcheck shell=sh
# Asks etcd for its metrics, which need no login.
bash -c 'exec 3<>/dev/tcp/127.0.0.1/${CLIENT_PORT:-2379} && printf "GET /metrics HTTP/1.0\r\n\r\n" >&3 && timeout 8 cat <&3' | awk -F '"' '
    /^etcd_server_version/ { print "release", $2 }
    /^etcd_server_is_leader 0/ { print "role follower" }
    /^etcd_server_is_leader 1/ { print "role leader\nprimary" }'
