set -e
docker compose exec mq1 rabbitmqctl await_online_nodes 4
docker compose exec mq1 rabbitmqctl add_vhost shop
docker compose exec mq1 rabbitmqctl set_permissions -p shpo shop a b c
docker compose exec mq1 rabbitmqctl set_user_tag shop monitoring
docker compose exec mq1 sh -c 'echo 10.0.0.9 east >> /etc/hosts'
