services:
  db:
    image: localhost/mariadb:10.11
    restart: always
    volumes:
      - db_data:/var/lib/mysql
    environment:
      - MYSQL_DATABASE=wordpress
      - MYSQL_USER=wordpress
      - MYSQL_PASSWORD=correct-horse
    expose:
      - 3306
  wordpress:
    image: localhost/wordpress:6.1
    restart: always
    depends_on:
      - db
    ports:
      - 8081:80
    environment:
      - WORDPRESS_DB_HOST=db
      - WORDPRESS_DB_NAME=wordpress
      - WORDPRESS_DB_USER=wordpress
      - WORDPRESS_DB_PASSWORD=correct-horse
volumes:
  db_data:
