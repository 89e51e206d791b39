//! Rules about RabbitMQ.

mod broker_open_files_low;
mod broker_settings_differ;
mod broker_without_hostname;
mod brokers_apart;
mod brokers_not_joined;
mod brokers_on_one_machine;
mod brokers_unwatched;
mod cluster_size_hint;
mod confirm_never_comes;
mod consumer_timeout_low;
mod cookie_drift;
mod cookie_file_unusable;
mod cookie_form;
mod cookie_guessable;
mod cookie_shared;
mod definitions_not_loaded;
mod delivery_limit_drops;
mod disk_limit_low;
mod even_brokers;
mod exchange_type_unknown;
mod federated_twice;
mod file_not_in_container;
mod frame_max_low;
mod guest_over_network;
mod heartbeat_disabled;
mod heartbeat_out_of_range;
mod hosts_differ;
mod inter_node_port_balanced;
mod inter_node_port_published;
mod join_goes_on;
mod join_incomplete;
mod key_without_effect;
mod link_ends_differ;
mod link_loses_messages;
mod link_queue_not_replicated;
mod link_release_too_old;
mod listener_out_of_reach;
mod login_refused;
mod milliseconds_too_few;
mod mirror_parameters;
mod mirror_unsynchronised;
mod mirrored_everywhere;
mod mirrored_queues_deprecated;
mod net_ticktime_out_of_range;
mod no_memory_limit;
mod parameter_without_plugin;
mod partition_handling_ignore;
mod password_guessable;
mod pattern_invalid;
mod pause_minority_of_two;
mod peer_unknown;
mod peers_differ;
mod plugin_not_enabled;
mod plugin_unknown;
mod plugins_differ;
mod policies_not_merged;
mod policy_catches_amq;
mod policy_half_said;
mod policy_key_unused;
mod policy_rejected_by_version;
mod policy_shadowed;
mod policy_value_invalid;
mod queue_argument_refused;
pub(super) mod queue_not_replicated;
mod queue_type_changes;
mod queue_type_too_new;
mod quorum_group_size;
mod quorum_queue_not_durable;
mod ram_node_deprecated;
mod ram_node_removed;
pub(super) mod setting_conflict;
mod setting_value_invalid;
mod shovel_invalid;
mod shovel_loop;
mod storage_too_small;
mod tag_unknown;
mod too_few_disc_nodes;
mod transient_queue;
mod unknown_rabbitmq_key;
mod upstream_unknown;
mod upstream_unused;
mod upstream_without_plugin;
mod user_locked_out;
mod user_may_too_much;
mod user_name_colon;
mod vhost_name_awkward;
mod watermark_too_high;

pub(super) const RULES: &[super::Rule] = &[
    broker_open_files_low::RULE,
    broker_settings_differ::RULE,
    broker_without_hostname::RULE,
    brokers_apart::RULE,
    brokers_not_joined::RULE,
    brokers_on_one_machine::RULE,
    brokers_unwatched::RULE,
    cluster_size_hint::RULE,
    confirm_never_comes::RULE,
    consumer_timeout_low::RULE,
    cookie_drift::RULE,
    cookie_file_unusable::RULE,
    cookie_form::RULE,
    cookie_guessable::RULE,
    cookie_shared::RULE,
    definitions_not_loaded::RULE,
    delivery_limit_drops::RULE,
    disk_limit_low::RULE,
    even_brokers::RULE,
    exchange_type_unknown::RULE,
    federated_twice::RULE,
    file_not_in_container::RULE,
    frame_max_low::RULE,
    guest_over_network::RULE,
    heartbeat_disabled::RULE,
    heartbeat_out_of_range::RULE,
    hosts_differ::RULE,
    inter_node_port_balanced::RULE,
    inter_node_port_published::RULE,
    join_goes_on::RULE,
    join_incomplete::RULE,
    key_without_effect::RULE,
    link_ends_differ::RULE,
    link_loses_messages::RULE,
    link_queue_not_replicated::RULE,
    link_release_too_old::RULE,
    listener_out_of_reach::RULE,
    login_refused::RULE,
    milliseconds_too_few::RULE,
    mirror_parameters::RULE,
    mirror_unsynchronised::RULE,
    mirrored_everywhere::RULE,
    mirrored_queues_deprecated::RULE,
    net_ticktime_out_of_range::RULE,
    no_memory_limit::RULE,
    parameter_without_plugin::RULE,
    partition_handling_ignore::RULE,
    password_guessable::RULE,
    pattern_invalid::RULE,
    pause_minority_of_two::RULE,
    peer_unknown::RULE,
    peers_differ::RULE,
    plugin_not_enabled::RULE,
    plugin_unknown::RULE,
    plugins_differ::RULE,
    policies_not_merged::RULE,
    policy_catches_amq::RULE,
    policy_half_said::RULE,
    policy_key_unused::RULE,
    policy_rejected_by_version::RULE,
    policy_shadowed::RULE,
    policy_value_invalid::RULE,
    queue_argument_refused::RULE,
    queue_not_replicated::RULE,
    queue_type_changes::RULE,
    queue_type_too_new::RULE,
    quorum_group_size::RULE,
    quorum_queue_not_durable::RULE,
    ram_node_deprecated::RULE,
    ram_node_removed::RULE,
    setting_conflict::RULE,
    setting_value_invalid::RULE,
    shovel_invalid::RULE,
    shovel_loop::RULE,
    storage_too_small::RULE,
    tag_unknown::RULE,
    too_few_disc_nodes::RULE,
    transient_queue::RULE,
    unknown_rabbitmq_key::RULE,
    upstream_unknown::RULE,
    upstream_unused::RULE,
    upstream_without_plugin::RULE,
    user_locked_out::RULE,
    user_may_too_much::RULE,
    user_name_colon::RULE,
    vhost_name_awkward::RULE,
    watermark_too_high::RULE,
];
