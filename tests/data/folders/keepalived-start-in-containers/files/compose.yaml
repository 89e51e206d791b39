services:
  right:
    build: .
    restart: always
    cap_add: [NET_ADMIN]
    volumes: [./right.conf:/etc/keepalived/keepalived.conf:ro]
    command: keepalived -nl
  daemon:
    build: .
    restart: always
    cap_add: [NET_ADMIN]
    volumes: [./daemon.conf:/etc/keepalived/keepalived.conf:ro]
    command: keepalived -l
  user:
    build: .
    restart: always
    cap_add: [NET_ADMIN]
    volumes: [./user.conf:/etc/keepalived/keepalived.conf:ro]
    command: keepalived -n
    user: nobody
  path:
    build: .
    restart: always
    cap_add: [NET_ADMIN]
    volumes: [./path.conf:/etc/keepalived/keepalived.conf:ro]
    command: keepalived -n -f /etc/keepalived/main.conf
  idle:
    build: .
    restart: always
    cap_add: [NET_ADMIN]
    volumes: [./idle.conf:/etc/keepalived/keepalived.conf:ro]
    command: sleep infinity
  background:
    build: .
    restart: always
    cap_add: [NET_ADMIN]
    volumes: [./background.conf:/etc/keepalived/keepalived.conf:ro]
    command: sh -c "keepalived; sleep infinity"
  raw:
    build: .
    restart: always
    cap_add: [NET_ADMIN]
    volumes: [./raw.conf:/etc/keepalived/keepalived.conf:ro]
    command: keepalived -n
    cap_drop: [ALL]
