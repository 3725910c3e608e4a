# FAISS trains the clusters of an inverted file; it wants BLAS, and threads by OpenMP.
helios_module(NAME storage/ann
              DEPS common/base common/sys common/distance
              LIBS faiss openblas gomp)
