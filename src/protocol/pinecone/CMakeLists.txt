helios_messages(helios_pinecone_messages messages)
helios_module(NAME protocol/pinecone DEPS base sys types sql protocol/http protocol/gateway
              LIBS helios_pinecone_messages)
