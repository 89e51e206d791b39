x-nginx: &nginx {image: "nginx:1.26.3", restart: always}
services:
  case: {<<: *nginx, volumes: ["./case.conf:/etc/nginx/nginx.conf:ro"]}
  repeats: {<<: *nginx, volumes: ["./repeats.conf:/etc/nginx/nginx.conf:ro"]}
  locations: {<<: *nginx, volumes: ["./locations.conf:/etc/nginx/nginx.conf:ro"]}
  variables: {<<: *nginx, volumes: ["./variables.conf:/etc/nginx/nginx.conf:ro"]}
  sockets: {<<: *nginx, volumes: ["./sockets.conf:/etc/nginx/nginx.conf:ro"]}
  handshake: {<<: *nginx, volumes: ["./handshake.conf:/etc/nginx/nginx.conf:ro"]}
  condition: {<<: *nginx, volumes: ["./condition.conf:/etc/nginx/nginx.conf:ro"]}
  lines: {<<: *nginx, volumes: ["./lines.conf:/etc/nginx/nginx.conf:ro"]}
  upstream: {<<: *nginx, volumes: ["./upstream.conf:/etc/nginx/nginx.conf:ro"]}
  udp: {<<: *nginx, volumes: ["./udp.conf:/etc/nginx/nginx.conf:ro"]}
