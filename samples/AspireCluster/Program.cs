var builder = DistributedApplication.CreateBuilder(args);

var cluster = builder.AddSwimCluster("cluster");

builder
    .AddProject<Projects.AspireService>("service")
    .WithHttpEndpoint()
    .WithHttpHealthCheck("/health")
    .WithReplicas(3)
    .WithReference(cluster);

builder.Build().Run();
