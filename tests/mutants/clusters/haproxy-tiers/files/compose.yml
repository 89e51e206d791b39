name: booking

x-logging: &logging
  driver: json-file
  options:
    max-size: "10m"
    max-file: "3"

services:
  gateway:
    image: "haproxy:2.6.12"
    restart: unless-stopped
    environment:
      STATS_PASSWORD: ${STATS_PASSWORD:?}
    volumes:
      - "./haproxy:/usr/local/etc/haproxy:ro"
    networks:
      - public
      - private
    depends_on:
      site_blue:
        condition: service_healthy
      site_green:
        condition: service_started
    stop_grace_period: 30s
    logging: *logging

  site_blue:
    image: "nginx:1.26.3"
    volumes:
      - "./sites/blue:/etc/nginx/conf.d"
    healthcheck:
      test: curl -f http://127.0.0.1:8081/ready || exit 1
      interval: 5s
      start_period: 20s
    networks:
      - private
    logging: *logging

  site_green:
    image: "nginx:1.26.3"
    volumes:
      - "./sites/green:/etc/nginx/conf.d"
    networks:
      private:
        aliases:
          - green
    logging: *logging

  api:
    image: "lab/application:1.0"
    init: true
    expose: ["9000"]
    deploy:
      replicas: 2
      resources:
        limits:
          memory: 256M
    networks:
      - private

networks:
  public: {}
  private:
    internal: true
