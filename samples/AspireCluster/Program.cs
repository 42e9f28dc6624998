var builder = DistributedApplication.CreateBuilder(args);

var cluster = builder.AddSwimCluster("cluster");

builder
    .AddDotnetProject("service", "../AspireService/AspireService.csproj")
    .WithHttpEndpoint()
    .WithHttpHealthCheck("/health")
    .WithReplicas(3)
    .WithReference(cluster);

builder.Build().Run();
