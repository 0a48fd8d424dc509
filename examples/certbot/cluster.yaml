# nginx with a certificate of Let's Encrypt, renewed on the node that has the address.
cluster: shop

resources:
  ip: { agent: address, with: { ip: 192.0.2.100/24 } }
  web:
    agent: "systemd:nginx"
    files:
      paths: [/etc/nginx, /etc/letsencrypt]
      # certbot also writes these when it renews nothing.
      exclude: [.certbot.lock, /etc/letsencrypt/csr, /etc/letsencrypt/keys]
      test: nginx -t
      reload: nginx -s reload

groups:
  site: { members: [ip, web], overlap: allowed, warm-standby: true }

tasks:
  renew:
    schedule: "17 3,15 * * *"
    # The mark stays until a push has succeeded. One certificate that fails does not hold the others back.
    run: |
      mark=/var/lib/letsencrypt/renewed
      certbot renew --no-random-sleep-on-renew --deploy-hook "touch $mark"
      result=$?
      if [ -e $mark ]; then holdfast files push web && rm $mark || exit; fi
      exit $result

rules:
  # Let's Encrypt sends its HTTP challenge to the address.
  - together: { dependent: renew, with: ip }
