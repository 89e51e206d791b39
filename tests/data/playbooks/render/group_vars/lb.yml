root: ""
router_id: 51
preempt: "no"
vrrp_password: Zq7canary
service: {port: 80, address: "{{ ansible_default_ipv4.address }}"}
