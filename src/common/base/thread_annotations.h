// Which mutex guards what, for Clang's -Wthread-safety; other compilers read nothing here.
#pragma once

#if defined(__clang__)
#define HELIOS_THREAD_ANNOTATION(x) __attribute__((x))
#else
#define HELIOS_THREAD_ANNOTATION(x)
#endif

// On a class that is a lock, and on one that holds a lock while it lives.
#define HELIOS_CAPABILITY(name) HELIOS_THREAD_ANNOTATION(capability(name))
#define HELIOS_SCOPED_CAPABILITY HELIOS_THREAD_ANNOTATION(scoped_lockable)

// On a member: read and written only while `mutex` is held; for a pointer, what it points to.
#define HELIOS_GUARDED_BY(mutex) HELIOS_THREAD_ANNOTATION(guarded_by(mutex))
#define HELIOS_PT_GUARDED_BY(mutex) HELIOS_THREAD_ANNOTATION(pt_guarded_by(mutex))

// On a function: the caller holds the lock, or must not hold it.
#define HELIOS_REQUIRES(...) HELIOS_THREAD_ANNOTATION(requires_capability(__VA_ARGS__))
#define HELIOS_REQUIRES_SHARED(...) \
  HELIOS_THREAD_ANNOTATION(requires_shared_capability(__VA_ARGS__))
#define HELIOS_EXCLUDES(...) HELIOS_THREAD_ANNOTATION(locks_excluded(__VA_ARGS__))

// On a function that takes or gives back the lock.
#define HELIOS_ACQUIRE(...) HELIOS_THREAD_ANNOTATION(acquire_capability(__VA_ARGS__))
#define HELIOS_TRY_ACQUIRE(...) HELIOS_THREAD_ANNOTATION(try_acquire_capability(__VA_ARGS__))
#define HELIOS_RELEASE(...) HELIOS_THREAD_ANNOTATION(release_capability(__VA_ARGS__))

// On a function whose locking the analysis cannot follow; a comment there says why it is right.
#define HELIOS_NO_THREAD_ANALYSIS HELIOS_THREAD_ANNOTATION(no_thread_safety_analysis)
