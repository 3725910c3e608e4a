#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// The C interface of the crate in core/: one member's consensus. Thread safety: none. Strings that
// go in are read during the call. The output of ready and advance is good until the next call of
// one of these, that of the others until the next call of any.
#ifdef __cplusplus
extern "C" {
#endif

typedef struct HeliosRaft HeliosRaft;
typedef struct HeliosRaftEntries HeliosRaftEntries;

typedef struct {
  const uint8_t* data;
  size_t size;
} HeliosRaftBytes;

// The log that the member reads; it outlives the member.
typedef struct {
  void* log;
  uint64_t (*first_index)(void* log);
  uint64_t (*last_index)(void* log);
  // 0: not there.
  uint64_t (*term_of)(void* log, uint64_t index);
  // The place that members go on from for which the log begins too late: the members there are
  // those that `members` or apply_members told last.
  uint64_t (*snapshot_index)(void* log);
  // Adds the entries from `low` to before `high`, at least one, then up to so many bytes. False:
  // they cannot be read.
  bool (*read)(void* log, uint64_t low, uint64_t high, uint64_t byte_count_max,
               HeliosRaftEntries* to);
} HeliosRaftLog;

typedef struct {
  uint64_t id;
  uint64_t applied;
  uint64_t term;
  uint64_t vote;
  uint64_t commit;
  HeliosRaftBytes members;  // As apply_members gave them last; empty: `voters`.
  const uint64_t* voters;
  size_t voter_count;
  uint32_t election_ticks;
  uint32_t heartbeat_ticks;
  bool leads;  // False: it never stands for election.
} HeliosRaftOptions;

void helios_raft_add_entry(HeliosRaftEntries* to, HeliosRaftBytes entry);

HeliosRaft* helios_raft_new(const HeliosRaftOptions* options, const HeliosRaftLog* log);
void helios_raft_free(HeliosRaft* raft);

void helios_raft_set_witnesses(HeliosRaft* raft, const uint64_t* ids, size_t count);
void helios_raft_tick(HeliosRaft* raft);
void helios_raft_draw(HeliosRaft* raft, uint32_t draw);
bool helios_raft_step(HeliosRaft* raft, HeliosRaftBytes message);
uint64_t helios_raft_propose(HeliosRaft* raft, HeliosRaftBytes data);
bool helios_raft_propose_members(HeliosRaft* raft, uint64_t added, bool as_voter, uint64_t removed);
void helios_raft_confirm_lead(HeliosRaft* raft, uint64_t context);
void helios_raft_give_lead(HeliosRaft* raft, uint64_t to);
void helios_raft_forget_snapshot(HeliosRaft* raft, uint64_t member);
bool helios_raft_ready(HeliosRaft* raft, HeliosRaftBytes* output);
void helios_raft_advance(HeliosRaft* raft, HeliosRaftBytes* output);
// In place of advance, while the entries are not durable. Returns a number for note_durable.
uint64_t helios_raft_advance_unsynced(HeliosRaft* raft);
void helios_raft_note_durable(HeliosRaft* raft, uint64_t number);
// All that ready and advance have named is applied.
void helios_raft_advance_applied(HeliosRaft* raft);
bool helios_raft_apply_members(HeliosRaft* raft, HeliosRaftBytes change, HeliosRaftBytes* output);
bool helios_raft_read_snapshot(HeliosRaft* raft, HeliosRaftBytes message, HeliosRaftBytes* output);
void helios_raft_members(HeliosRaft* raft, HeliosRaftBytes* output);
void helios_raft_encode_members(HeliosRaft* raft, HeliosRaftBytes* output);
uint64_t helios_raft_matched(HeliosRaft* raft, uint64_t member);

#ifdef __cplusplus
}
#endif
