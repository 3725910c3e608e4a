helios_messages(helios_pinecone_messages messages)
helios_module(NAME protocol/pinecone
              DEPS common/base common/sys common/types query/session protocol/http protocol/gateway
              LIBS helios_pinecone_messages)
