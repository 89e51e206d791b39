# Gives an example the usual findings of a cluster that was written by hand. For sed -E.
s/127\.0\.0\.1/0.0.0.0/
s/leastconn/roundrobin/
s/^(secret "(cookie|vrrp|stats)[^"]*") .*/\1 literal="a1b2c3d4"/
s/^( *node "mq[24][^"]*" address="[^"]*")/\1 kind="ram"/
/^ *vhost /,/^    \}/d
s/ \{ publish port=[^}]*\}//
/^allow /d
/^consul /,$d
