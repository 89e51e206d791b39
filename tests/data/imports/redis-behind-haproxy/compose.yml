services:
  lb:
    image: haproxy:3.0.11
    ports: ["6379:6379"]
    volumes: [./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro]
  redis1:
    image: redis:7.4.2
    command: redis-server --requirepass Wc5nT8yBq3Xk7MfR
  redis2:
    image: redis:7.4.2
    command: redis-server --requirepass Wc5nT8yBq3Xk7MfR --replicaof redis1 6379 --masterauth Wc5nT8yBq3Xk7MfR
