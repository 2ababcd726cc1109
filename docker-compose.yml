# Two hosts on PostgreSQL for Exoscale: ./ops/make-secrets, then docker compose up; see docs/tasks/many-hosts.md.
# One host with a simulated cloud, without an account: docker compose --profile rehearsal up.
services:
  postgres:
    profiles: [exoscale]
    image: postgres:17
    command: ["postgres", "-c", "max_connections=200"]
    environment:
      POSTGRES_DB: masterplan
      POSTGRES_USER: masterplan
      POSTGRES_PASSWORD_FILE: /run/secrets/postgres_password
    secrets: [postgres_password]
    volumes: ["postgres:/var/lib/postgresql/data"]
    healthcheck:
      test: ["CMD", "pg_isready", "--username", "masterplan", "--dbname", "masterplan"]
      interval: 5s
    restart: unless-stopped

  rabbitmq:
    profiles: [exoscale]
    image: rabbitmq:4
    hostname: rabbitmq
    secrets:
      - source: rabbitmq_user
        target: /etc/rabbitmq/conf.d/90-user.conf
        mode: 0444
    volumes: ["rabbitmq:/var/lib/rabbitmq"]
    healthcheck:
      test: ["CMD", "rabbitmq-diagnostics", "--quiet", "ping"]
      interval: 10s
    restart: unless-stopped

  host-1: &host
    profiles: [exoscale]
    build: .
    image: masterplan
    command: ["serve", "--cloud", "exoscale", "--urls", "http://0.0.0.0:8080", "--insecure-http", "--autoscaler-port", "8443"]
    environment:
      MASTERPLAN_POSTGRES: Host=postgres;Database=masterplan;Username=masterplan
      MASTERPLAN_POSTGRES_PASSWORD_FILE: /run/secrets/postgres_password
      MASTERPLAN_RABBITMQ: amqp://masterplan@rabbitmq:5672/
      MASTERPLAN_RABBITMQ_PASSWORD_FILE: /run/secrets/rabbitmq_password
      # Only the proxy reaches the hosts, from one of Docker's own networks.
      MASTERPLAN_TRUSTED_PROXIES: 172.16.0.0/12,192.168.0.0/16
      MASTERPLAN_ADMIN_PASSWORD_FILE: /run/secrets/admin_password
      EXOSCALE_API_KEY: ${EXOSCALE_API_KEY:-}
      EXOSCALE_API_SECRET_FILE: /run/secrets/exoscale_api_secret
    secrets: [postgres_password, rabbitmq_password, admin_password, exoscale_api_secret]
    read_only: true
    tmpfs: ["/tmp"]
    cap_drop: ["ALL"]
    security_opt: ["no-new-privileges:true"]
    volumes:
      - data:/data
      - keys:/keys
    depends_on:
      postgres: { condition: service_healthy }
      rabbitmq: { condition: service_started }
    stop_grace_period: 20s
    restart: unless-stopped

  host-2: *host

  # The one address. TLS belongs here, or in front of it: it is published on loopback only.
  # Autoscalers connect to port 8443 from their clusters, which needs another address. The hosts themselves serve it with TLS.
  proxy:
    profiles: [exoscale]
    image: haproxy:3.2
    volumes: ["./ops/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
    ports: ["127.0.0.1:8080:8080", "${MASTERPLAN_AUTOSCALER_ADDRESS:-127.0.0.1}:8443:8443"]
    depends_on: [host-1, host-2]
    restart: unless-stopped

  rehearsal:
    profiles: [rehearsal]
    build: .
    image: masterplan
    command: ["serve", "--cloud", "rehearsal", "--urls", "http://0.0.0.0:8080", "--insecure-http"]
    environment:
      MASTERPLAN_DATA: /data/rehearsal
    ports: ["127.0.0.1:8080:8080"]
    read_only: true
    tmpfs: ["/tmp"]
    cap_drop: ["ALL"]
    security_opt: ["no-new-privileges:true"]
    volumes:
      - data:/data
      - keys:/keys
    restart: unless-stopped

volumes:
  postgres:
  rabbitmq:
  data:
  keys:

secrets:
  postgres_password: { file: ./secrets/postgres_password }
  rabbitmq_password: { file: ./secrets/rabbitmq_password }
  rabbitmq_user: { file: ./secrets/rabbitmq_user }
  admin_password: { file: ./secrets/admin_password }
  exoscale_api_secret: { file: ./secrets/exoscale_api_secret }
