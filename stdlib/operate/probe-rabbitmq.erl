%% What one broker knows, as lines of JSON. It reads local tables, so an unresponsive peer does not delay it. `File` is the
%% definitions file in Base64. Only names are printed: values and error terms can hold secrets.
fun(File) ->
Get = fun proplists:get_value/2,
Map = fun(Pairs) when is_list(Pairs) -> maps:from_list(Pairs); (Other) -> Other end,
Title = fun(Kind, Vhost, Name) -> iolist_to_binary([Kind, " `", Name, "`" | [[" in vhost `", Vhost, "`"] || Vhost =/= none]]) end,
Members = fun() -> try rabbit_nodes:list_members() catch error:undef -> mnesia:system_info(db_nodes) end end,
%% With Mnesia, only the second list has the queues of a stopped broker. rabbit_amqqueue:list/0 can wait for a peer.
Queues = fun() ->
    lists:ukeysort(2, try rabbit_db_queue:get_all() ++ rabbit_db_queue:get_all_durable()
                      catch error:undef -> ets:tab2list(rabbit_queue) ++ ets:tab2list(rabbit_durable_queue) end)
end,
Type = fun(Q) ->
    maps:get(amqqueue:get_type(Q), #{rabbit_quorum_queue => quorum, rabbit_stream_queue => stream, rabbit_classic_queue => classic}, other)
end,

Parts = [
{membership, fun() ->
    {ok, Release} = application:get_key(rabbit, vsn),
    Khepri = (catch rabbit_khepri:get_feature_state()) =:= enabled,
    %% After a partition, Erlang can reconnect while Mnesia stays apart.
    Sees = case not Khepri andalso (catch mnesia:system_info(is_running)) of
        yes -> mnesia:system_info(running_db_nodes);
        _ -> [node() | nodes()]
    end,
    [#{release => list_to_binary(Release)}, #{cluster => #{members => Members(), sees => Sees}}]
end},

{alarms, fun() -> [#{alarm => [Resource, Node]} || {{resource_limit, Resource, Node}, _} <- rabbit_alarm:get_alarms()] end},

{listeners, fun() ->
    Vhosts = rabbit_vhost:list_names(),
    Users = [Get(user, User) || User <- rabbit_auth_backend_internal:list_users()],
    [#{refuses => iolist_to_binary(Why)} || Why <-
        ["its listeners are suspended" || lists:keymember(suspended, 1, [{ranch:get_status(R)} || {R, _} <- ranch_server:get_listener_sups()])] ++
        [["vhost `", V, "` is down"] || V <- Vhosts, not rabbit_vhost_sup_sup:is_vhost_alive(V)] ++
        [["vhost `", V, "` is at its connection limit"] || V <- Vhosts, {true, _} <- [rabbit_vhost_limit:is_over_connection_limit(V)]] ++
        [["user `", U, "` is at its connection limit"] || U <- Users, {true, _} <- [catch rabbit_auth_backend_internal:is_over_connection_limit(U)]]]
end},

{queues, fun() ->
    Brokers = length(Members()),
    Streams = maps:from_list([{iolist_to_binary(Id), Pid} || is_pid(whereis(osiris_server_sup)),
        {Id, Pid, _, _} <- supervisor:which_children(osiris_server_sup), is_pid(Pid)]),
    Size = fun(Q, Argument, Default) ->
        case lists:keyfind(Argument, 1, amqqueue:get_arguments(Q)) of {_, _, N} -> N; false -> min(Default, 3) end
    end,
    Nodes = fun(Q) -> try rabbit_queue_type:get_nodes(Q) catch error:undef -> maps:get(nodes, amqqueue:get_type_state(Q)) end end,
    %% The nodes with a replica, how many there should be, and whether the local one is online.
    Replicas = fun
        (quorum, Q) ->
            {Name, _} = amqqueue:get_pid(Q),
            Votes = [State || Row <- ets:lookup(ra_state, Name), [_, State | Voter] <- [tuple_to_list(Row)],
                lists:member(State, [leader, follower]), Voter =/= [promotable], Voter =/= [non_voter]],
            {Nodes(Q), Size(Q, <<"x-quorum-initial-group-size">>, application:get_env(rabbit, quorum_cluster_size, 3)),
                is_pid(whereis(Name)) andalso Votes =/= []};
        (stream, Q) ->
            {Nodes(Q), Size(Q, <<"x-initial-cluster-size">>, 3),
                maps:is_key(iolist_to_binary(maps:get(name, amqqueue:get_type_state(Q))), Streams)};
        (classic, Q) ->
            Mirrors = case catch amqqueue:get_sync_slave_pids(Q) of List when is_list(List) -> List; _ -> [] end,
            Pids = [Pid || Pid <- [amqqueue:get_pid(Q) | Mirrors], is_pid(Pid)],
            Wanted = case erlang:function_exported(amqqueue, get_sync_slave_pids, 1) andalso rabbit_policy:get(<<"ha-mode">>, Q) of
                <<"all">> -> Brokers;
                <<"exactly">> -> rabbit_policy:get(<<"ha-params">>, Q);
                <<"nodes">> -> length(rabbit_policy:get(<<"ha-params">>, Q));
                _ -> 1
            end,
            {[node(Pid) || Pid <- Pids], Wanted, [Pid || Pid <- Pids, node(Pid) =:= node(), (catch is_process_alive(Pid)) =:= true] =/= []}
    end,
    [#{queue => #{title => Title("queue", Vhost, Name), majority => Kind =/= classic, nodes => On, wanted => min(Count, Brokers), online => Online,
        quorum => case Kind of quorum -> [Vhost, Name]; _ -> null end}}
     || Q <- Queues(), amqqueue:is_durable(Q), not is_pid(amqqueue:get_exclusive_owner(Q)), Kind <- [Type(Q)], Kind =/= other,
        {resource, Vhost, _, Name} <- [amqqueue:get_name(Q)], {On, Count, Online} <- [Replicas(Kind, Q)]]
end},

{links, fun() ->
    Status = fun(Module) -> case whereis(Module) of undefined -> []; _ -> Module:status() end end,
    Running = [Id || Row <- Status(rabbit_shovel_status), [Id, _, {running, _} | _] <- [tuple_to_list(Row)]],
    Links = Status(rabbit_federation_status),
    Linked = maps:from_list([{{Get(vhost, L), Get(exchange, L)}, true} || L <- Links, Get(type, L) =:= exchange]),
    [#{link => [Title("shovel", V, N), lists:member({V, N}, Running)]}
     || P <- rabbit_runtime_parameters:list_component(<<"shovel">>), {V, N} <- [{Get(vhost, P), Get(name, P)}]] ++
    [#{link => [Title("the link to upstream", Get(vhost, L), Get(upstream, L)), false]}
     || L <- Links, Get(status, L) =/= running] ++
    %% A link that a restart of the cluster has lost has no status on any broker.
    [#{link => [Title("the federation of exchange", V, N), maps:is_key({V, N}, Linked)]}
     || whereis(rabbit_federation_exchange_link_sup_sup) =/= undefined, X <- rabbit_exchange:list(),
        rabbit_federation_exchange:active_for(X) =/= none, rabbit_federation_upstream:for(X) =/= [], {resource, V, _, N} <- [element(2, X)]]
end},

{definitions, fun() ->
    Json = rabbit_json:decode(base64:decode(File)),
    Declared = fun(Section, Keys) ->
        [[maps:get(atom_to_binary(Key, utf8), Item, none) || Key <- Keys] || Item <- maps:get(atom_to_binary(Section, utf8), Json, [])]
    end,
    Rows = fun(Items, Keys) -> [[Map(proplists:get_value(Key, Item, none)) || Key <- Keys] || Item <- Items] end,
    %% A row is a vhost, a name, and the values of Fields.
    Compare = fun(Kind, Fields, Wanted, Found) ->
        [Want, Have] = [maps:from_list([{Title(Kind, V, N), Values} || [V, N | Values] <- Side]) || Side <- [Wanted, Found]],
        [#{missing => T} || T <- maps:keys(Want), not maps:is_key(T, Have)] ++
        [#{undeclared => T} || T <- maps:keys(Have), not maps:is_key(T, Want)] ++
        [#{differs => [T, Field]} || {T, Values} <- maps:to_list(Want), {Field, A, B} <- lists:zip3(Fields, Values, maps:get(T, Have, Values)), A /= B]
    end,
    Section = fun(Kind, Name, [_, _ | Fields] = Keys, Items) -> Compare(Kind, Fields, Declared(Name, Keys), Rows(Items, Keys)) end,
    Tags = fun(Text) when is_binary(Text) -> lists:usort(string:lexemes(Text, ", ")); (List) -> lists:usort(List) end,
    Users = [[none, N, element(3, User), Tags([rabbit_data_coercion:to_binary(T) || T <- element(4, User)])]
        || U <- rabbit_auth_backend_internal:list_users(), N <- [Get(user, U)], {ok, User} <- [rabbit_auth_backend_internal:lookup_user(N)]],
    Parameters = [P || P <- rabbit_runtime_parameters:list(), lists:member(Get(component, P), [<<"shovel">>, <<"federation-upstream">>])],
    %% Clients create their own queues, exchanges and bindings, and RabbitMQ deletes transient ones.
    Kept = [{queue, V, N, maps:get(<<"x-queue-type">>, A, any)} || [V, N, true, false, A] <- Declared(queues, [vhost, name, durable, auto_delete, arguments]),
                not maps:is_key(<<"x-expires">>, A)] ++
           [{exchange, V, N, T} || [V, N, true, false, T] <- Declared(exchanges, [vhost, name, durable, auto_delete, type])],
    Types = maps:from_list([{amqqueue:get_name(Q), Type(Q)} || Q <- Queues()] ++ [{element(2, X), element(3, X)} || X <- rabbit_exchange:list()]),
    lists:append([
        Section("vhost", vhosts, [vhost, name], [[{name, V}] || V <- rabbit_vhost:list_names()]) -- [#{undeclared => <<"vhost `/`">>}],
        Compare("user", ['password hash', tags], [[none, N, base64:decode(H), Tags(T)] || [N, H, T] <- Declared(users, [name, password_hash, tags])], Users),
        Section("the permission of", permissions, [vhost, user, configure, write, read], rabbit_auth_backend_internal:list_permissions()),
        Section("the topic permission of", topic_permissions, [vhost, user], rabbit_auth_backend_internal:list_topic_permissions()),
        Section("policy", policies, [vhost, name, pattern, 'apply-to', priority, definition], rabbit_policy:list()),
        Section("operator policy", operator_policies, [vhost, name], rabbit_policy:list_op()),
        Section("parameter", parameters, [vhost, name], Parameters),
        [case Is of none -> #{missing => T}; _ -> #{other_type => [T, Is]} end
         || {Kind, V, N, Should} <- Kept, T <- [Title(atom_to_list(Kind), V, N)], Is <- [maps:get({resource, V, Kind, N}, Types, none)],
            Is =:= none orelse not lists:member(Should, [any, atom_to_binary(Is, utf8)])],
        [#{missing => Title(["the binding from `", From, "` to"], V, To)}
         || [V, From, To, Kind, Key] <- Declared(bindings, [vhost, source, destination, destination_type, routing_key]),
            {S, D} <- [{{resource, V, exchange, From}, {resource, V, binary_to_atom(Kind, utf8), To}}], maps:is_key(S, Types), maps:is_key(D, Types),
            not lists:keymember(Key, 3, rabbit_binding:list_for_source_and_destination(S, D))]
    ])
end}],

Encode = fun(Facts) -> iolist_to_binary([[rabbit_json:encode(Fact), "\n"] || Fact <- Facts]) end,
Deadline = erlang:monotonic_time(millisecond) + 5000,
Started = [{Part, spawn_monitor(fun() -> exit(try Encode(Work()) catch _:_ -> failed end) end)} || {Part, Work} <- Parts],
[receive
    {'DOWN', Ref, _, _, Lines} when is_binary(Lines) -> Lines;
    {'DOWN', Ref, _, _, _} -> Encode([#{failed => Part}])
 after max(0, Deadline - erlang:monotonic_time(millisecond)) -> exit(Worker, kill), Encode([#{failed => Part}])
 end || {Part, {Worker, Ref}} <- Started]
end
