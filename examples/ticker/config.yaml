AMQP_URI: ${AMQP_URI}
# Only Samtal may declare nameko-rpc and the services' exchanges.
rpc_exchange: ${RPC_EXCHANGE}
DECLARE_EVENT_EXCHANGES: false
# With amqps://, add this line. Without it, nameko does not check the broker's name.
# AMQP_SSL: {server_hostname: null}
