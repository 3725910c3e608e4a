#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cluster/router/space_map.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage_api/storage_service.h"
#include "test/sim/fibers.h"

namespace helios::sim {

// The work that clients do over several groups. Each group has accounts and lists. A payment moves
// money between accounts, and appends its number to a list in each group that it touches.

// Says which group has which table.
void PlaceBank(router::SpaceMap& spaces);
// Makes the accounts, unless they are there.
Status OpenBank(hidb::StorageService& storage);

struct Payment {
  struct Part {
    hidb::GroupId group = 0;
    uint64_t account = 0;
    uint64_t list = 0;
    int64_t change = 0;
  };
  uint64_t number = 0;
  std::vector<Part> parts;  // One for each group, or two in a single one.
  bool keeps_outcome = false; bool is_prepared = false; // As by PREPARE TRANSACTION.

  bool is_durable = true;  // Else a loss of power may take it, but only as a whole.
};
// Some deadlock with others.
Payment DrawPayment(Fibers& fibers, uint64_t number);
// `kept` gets the transaction once storage has promised to know its outcome.
Status Pay(hidb::StorageService& storage, const Payment& payment, TxnId* kept);

// Adds one to the tally of a data group, with a row for each time. Nothing but a lock on the table
// keeps others away, as it does for DDL.
Status Count(hidb::StorageService& storage, Fibers& fibers, hidb::GroupId group);

// Locks an account for a while, and writes nothing. True: that has committed, and the account had
// changed.
Result<bool> LosesLock(hidb::StorageService& storage, Fibers& fibers);

// Commits what clients have prepared and left.
void CommitPrepared(hidb::StorageService& storage);

// Reads the last ticket of several groups, and writes the next one to one of them, at SERIALIZABLE.
// So no ticket is given twice.
Result<int64_t> DrawTicket(hidb::StorageService& storage, Fibers& fibers);

// As one snapshot shows it.
struct BankState {
  bool is_open = false;
  std::set<uint64_t> payments;
  std::string problem;  // What no snapshot may show; empty: nothing.
};
Result<BankState> ReadBank(hidb::StorageService& storage);
// Locks all accounts and lists, which nobody else must hold for long.
Status LockBank(hidb::StorageService& storage);

}  // namespace helios::sim
