services:
  replaced:
    image: nginx:1.28
    entrypoint: [sleep, "30"]
    ports: ["80:80"]
  blocked:
    image: redis:8.0
    command: sh -c "tail -f /dev/null && redis-server"
  kept:
    image: nginx:1.28
    command: sh -c "sleep 5; nginx; tail -f /dev/null"
    ports: ["81:80"]
  toolbox:
    image: redis:8.0
    command: sleep infinity
