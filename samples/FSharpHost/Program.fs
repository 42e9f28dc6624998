module FSharpHost

open System.Threading.Tasks
open Microsoft.Extensions.DependencyInjection
open Microsoft.Extensions.Hosting
open Swim
open Swim.Host

let create (name: string) (seeds: ISwimCluster list) : IHost =
    let builder =
        Host.CreateEmptyApplicationBuilder(HostApplicationBuilderSettings(EnvironmentName = "Development"))

    builder.Services.AddSwim(fun (options: SwimOptions) ->
        options.Bind <- "127.0.0.1:0"
        seeds |> List.iter (fun seed -> options.Seeds.Add(string seed.LocalEndPoint))
        options.ConfigureNode <- fun node -> SwimNodeOptions(node, Name = name))
    |> ignore

    builder.Build()

let run () : Task =
    task {
        use first = create "first" []
        do! first.StartAsync()
        let seed = first.Services.GetRequiredService<ISwimCluster>()

        use second = create "second" [ seed ]
        do! second.StartAsync()
        let cluster = second.Services.GetRequiredService<ISwimCluster>()
        do! cluster.WaitWhileJoiningAsync()

        let! result = cluster.CollectAnswersAsync "ping"
        let answered: Set<NodeIdentity> = set [ for answer in result.Answers -> answer.Member ]

        for name in answered |> Seq.map (fun one -> cluster.GetMetadata(one).Name) |> Seq.sort do
            printfn $"{name} has answered"

        do! second.StopAsync()
        do! first.StopAsync()
    }

run().GetAwaiter().GetResult()
