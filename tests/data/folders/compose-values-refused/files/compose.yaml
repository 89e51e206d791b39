services:
  s1: {image: acme/shop:1.4.2, restart: alway}
  s2: {image: acme/shop:1.4.2, restart: false}
  s3: {image: acme/shop:1.4.2, cap_add: [NET_ADMN]}
  s4: {image: acme/shop:1.4.2, volumes: ["/a:/a:r0"]}
  s5: {image: acme/shop:1.4.2, volumes: ["/a:data"]}
  s6: {image: acme/shop:1.4.2, volumes: ["/a:/a", "/b:/a"]}
  s7: {image: acme/shop:1.4.2, ports: null}
  s8: {image: acme/shop:1.4.2, environment: [{A: 1}]}
  s9: {image: acme/shop:1.4.2, extra_hosts: ["mq:10.1.1"]}
  s10: {image: acme/shop:1.4.2, security_opt: [a, a]}
  s11: {image: acme/shop:1.4.2, user: 1000}
  s12: {image: acme/shop:1.4.2, healthcheck: {test: [curl, x]}}
  s13: {image: acme/shop:1.4.2, healthcheck: {interval: 5}}
  s14: {image: acme/shop:1.4.2, interval: 5s}
  s15: {image: acme/shop:1.4.2, healthcheck: {restart: always}}
  s16: {image: acme/shop:1.4.2, mem_limit: 512}
  s17: {image: acme/shop:1.4.2, ulimits: {nofil: 5}}
  s18: {image: acme/shop:1.4.2, ulimits: {nofile: {soft: 9000, hard: 5000}}}
  s19: {image: acme/shop:1.4.2, sysctls: [vm.max_map_count=5]}
  s20: {image: acme/Shop:1}
  s21: {image: acme/shop:1.4.2, depends_on: {s1: {condition: healthy}}}
  s22: {image: acme/shop:1.4.2, depends_on: [s22]}
  s23: {image: acme/shop:1.4.2, network_mode: "service:s1", hostname: a}
  s24: {image: acme/shop:1.4.2, container_name: one, scale: 2}
  s25: {image: acme/shop:1.4.2, ports: ["80:80"], deploy: {replicas: 2}}
  s26: {image: acme/shop:1.4.2, links: [nothing]}
  s27: {image: acme/shop:1.4.2, secrets: [key]}
  s28: {image: acme/shop:1.4.2, volumes: ["conf/a.conf:/a.conf"]}
  s29: {image: acme/shop:1.4.2, command: migrate && serve}
  s30: {image: acme/shop:1.4.2, hostname: "${SHOP_NAM}"}
  s31: {image: acme/shop:1.4.2, environment: {DB: a}, command: "serve $DB"}
  s32: {image: acme/shop:1.4.2, environment: {URL: "amqp://orders:t8Vw$kPz@mq.example.org"}}
