# The shop as a container. compose.yaml builds it, with the root of the repository as the context.
ARG SDK_IMAGE=mcr.microsoft.com/dotnet/sdk:11.0
ARG RUNTIME_IMAGE=mcr.microsoft.com/dotnet/aspnet:11.0

FROM ${SDK_IMAGE} AS build
WORKDIR /source
COPY . .
# ReadyToRun compiles the shop and Swim in advance, so that a container starts sooner.
RUN dotnet publish samples/Shop -c Release -p:PublishReadyToRun=true -p:RunAnalyzers=false -o /app

FROM ${RUNTIME_IMAGE}
WORKDIR /app
COPY --from=build /app .
# A new volume gets the owner of the folder at which it is mounted.
RUN install -d -o $APP_UID -m 700 /var/lib/shop/logins /var/lib/shop/store
ENV LoginKeys=/var/lib/shop/logins Store=/var/lib/shop/store
# 8080 for the shop, 7946 for the cluster.
EXPOSE 8080/tcp 7946/udp 7946/tcp
USER $APP_UID
ENTRYPOINT ["dotnet", "Shop.dll"]
