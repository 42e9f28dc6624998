using System.Net;
using Microsoft.AspNetCore.Connections.Features;

namespace Swim.Yarp;

/// <summary>Both ends of the client's connection, which SignalR reads for each of its connections.</summary>
internal sealed class ClientEndPoints : IConnectionEndPointFeature
{
    public required EndPoint? LocalEndPoint { get; set; }

    public required EndPoint? RemoteEndPoint { get; set; }
}
