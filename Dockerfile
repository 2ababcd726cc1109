# Builds the same image as ./release, from the sources. Its last stage repeats ops/image/config.json.
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
COPY --from=node:26-slim /usr/local /usr/local
# Node.js needs this library.
RUN apt-get update && apt-get install -y --no-install-recommends libatomic1 && rm -rf /var/lib/apt/lists/*
WORKDIR /source
COPY . .
RUN dotnet publish src/Host --configuration Release --use-current-runtime --self-contained -p:RunAnalyzers=false -p:RequireStudio=true --output /program

FROM debian:12 AS files
ARG TARGETARCH
ARG KUBECTL_VERSION=v1.37.4
ADD https://dl.k8s.io/release/$KUBECTL_VERSION/bin/linux/$TARGETARCH/kubectl /kubectl
COPY --from=build /program /program
COPY ops/image/root /make-root
RUN /make-root /program /kubectl /image && chown 1654:1654 /image/data /image/keys /image/home/app

FROM scratch
COPY --from=files /image /
USER 1654:1654
ENV PATH=/usr/bin HOME=/home/app DOTNET_EnableDiagnostics=0 MASTERPLAN_DATA=/data MASTERPLAN_KEYS=/keys MASTERPLAN_REQUIRE_VOLUMES=true
EXPOSE 8080
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["wget", "-q", "-Y", "off", "-O", "/dev/null", "http://127.0.0.1:8080/health/live"]
ENTRYPOINT ["/program/masterplan"]
CMD ["serve", "--urls", "http://0.0.0.0:8080", "--insecure-http"]
