%% A connected node of Erlang with the default settings. The node prints its view as the program Swim.Peers does.
%%
%%     erl -noshell -name NAME -setcookie COOKIE -run member main SEED_NAME
-module(member).
-export([main/1]).

main([Seed]) ->
    spawn(fun halt_at_end_of_input/0),
    ok = net_kernel:monitor_nodes(true),

    %% Erlang connects a node to all nodes that the seed is connected to.
    true = net_kernel:connect_node(list_to_atom(Seed)),
    print_views([node()]).

%% Erlang does not report a suspicion, so both numbers are the same.
print_views(Listed) ->
    io:format("view ~b ~b~n", [length(Listed), length(Listed)]),
    receive
        {nodeup, Node} -> print_views(lists:usort([Node | Listed]));
        {nodedown, Node} -> print_views(lists:delete(Node, Listed))
    end.

%% The process must not outlive a benchmark that is killed.
halt_at_end_of_input() ->
    case io:get_line("") of
        Line when is_list(Line) -> halt_at_end_of_input();
        _ -> halt()
    end.
