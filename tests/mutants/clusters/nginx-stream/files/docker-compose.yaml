version: '3.8'

services:
    edge-a:
        image: nginx:1.26.3
        container_name: edge-a
        restart: on-failure
        volumes:
            - type: bind
              source: ./nginx.conf
              target: /etc/nginx/nginx.conf
              read_only: true
        ports:
            - 7001:7000
        depends_on: [ledger-a, ledger-b]
    edge-b:
        image: nginx:1.26.3
        container_name: edge-b
        restart: on-failure
        volumes:
            - ./nginx.conf:/etc/nginx/nginx.conf
        ports:
            - 7002:7000
        depends_on: [ledger-a, ledger-b]

    # keepalived shares the network of its nginx
    vrrp-a:
        build:
            context: keepalived
        network_mode: service:edge-a
        cap_add: [NET_ADMIN, NET_BROADCAST]
        volumes:
            - ./keepalived/master.conf:/etc/keepalived/keepalived.conf
    vrrp-b:
        build:
            context: keepalived
        network_mode: service:edge-b
        cap_add: [NET_ADMIN, NET_BROADCAST]
        volumes:
            - ./keepalived/backup.conf:/etc/keepalived/keepalived.conf

    ledger-a:
        image: lab/application:1.0
        expose: [9000]
    ledger-b:
        image: lab/application:1.0
        expose: [9000]

networks:
    default:
        ipam:
            config:
                - subnet: 10.77.40.0/24
                  ip_range: 10.77.40.0/25
                  gateway: 10.77.40.1
