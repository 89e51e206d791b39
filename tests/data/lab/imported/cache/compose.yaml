# Whole native sections: a check with a password, options of single servers, and a mounted file.
services:
  lb:
    image: haproxy:3.2.26
    ports: ["127.0.0.1:28180:6379"]
    volumes: [./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro]
    depends_on: [cache_main, cache_copy]
  cache_main: &cache
    image: lab/redis:1.0
    command: redis-server /etc/cache.conf
    volumes: [./cache.conf:/etc/cache.conf:ro]
  cache_copy:
    <<: *cache
    command: redis-server /etc/cache.conf --replicaof cache_main 6379
