services:
  s1: {image: acme/shop:1.4.2, restart: no}
  s2: {image: acme/shop:1.4.2, restart: "on-failure:3"}
  s3: {image: acme/shop:1.4.2, cap_add: [cap_net_admin]}
  s4: {image: acme/shop:1.4.2, volumes: ["/a:/a:ro,z", "/cache", "./data:/data"]}
  s5: {image: acme/shop:1.4.2, command: null, x-own: 1}
  s6: {image: acme/shop:1.4.2, environment: {A: 1, B: true, C: null}}
  s7: {image: acme/shop:1.4.2, extra_hosts: ["mq=[::1]", "h:host-gateway"]}
  s8: {image: acme/shop:1.4.2, mem_limit: 1.5G, memswap_limit: -1}
  s9: {image: acme/shop:1.4.2, ulimits: {memlock: {soft: -1, hard: -1}}}
  s10: {image: "registry.example.org:5000/a/b_c:V1"}
  s11: {image: acme/shop:1.4.2, restart: "${RESTART}"}
  s12: {image: acme/shop:1.4.2, ports: ["8000-8001:80"], deploy: {replicas: 2}}
  s13: {image: acme/shop:1.4.2, environment: {DB: a}, command: sh -c "migrate && serve $$DB"}
  s14: {image: acme/shop:1.4.2, links: ["s1:shop"], stop_signal: SIGRTMIN+3}
  s15: {image: acme/shop:1.4.2, post_start: [{command: a}]}
