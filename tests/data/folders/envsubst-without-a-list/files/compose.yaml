services:
  edge:
    image: nginx:1.26
    restart: unless-stopped
    depends_on: [shop1, shop2]
    ports:
      - "80:80"
    volumes:
      - ./nginx/site.conf:/etc/nginx/site.template:ro
    environment:
      SITE: shop.example.com
    command: sh -c "envsubst < /etc/nginx/site.template > /etc/nginx/conf.d/default.conf && exec nginx -g 'daemon off;'"
  shop1:
    image: nginx:1.26
    restart: unless-stopped
    volumes:
      - ./shop.conf:/etc/nginx/conf.d/default.conf:ro
  shop2:
    image: nginx:1.26
    restart: unless-stopped
    volumes:
      - ./shop.conf:/etc/nginx/conf.d/default.conf:ro
