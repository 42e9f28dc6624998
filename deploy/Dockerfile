# The sample service as a container. Build it from the root of the repository:
#   docker build -f deploy/Dockerfile -t peer-list .
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /source
COPY . .
RUN dotnet publish samples/PeerList -c Release -o /app

FROM mcr.microsoft.com/dotnet/aspnet:11.0
WORKDIR /app
COPY --from=build /app .
# IPv4 and IPv6.
ENV Urls=http://*:8080
# 8080 for the service, 7946 for the cluster.
EXPOSE 8080/tcp 7946/udp 7946/tcp
USER $APP_UID
ENTRYPOINT ["dotnet", "PeerList.dll"]
