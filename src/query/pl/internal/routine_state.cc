#include "query/pl/internal/routine_state.h"

#include <algorithm>

#include "common/types/io.h"
#include "common/types/record.h"
#include "common/types/type_lookup.h"
#include "query/pl/internal/number_loop.h"

namespace helios::pl {
namespace {

// Deep recursion leaves no more than this behind.
constexpr size_t kSpareSlotsMax = 8;
// Shorter values are not worth counting: a call has few variables.
constexpr size_t kCountedBytesMin = 1 << 20;

size_t LongBytes(const Value& value) {
  return value.is_null() || value.physical() != PhysicalType::kVarlen ? 0 : value.bytes().size();
}

}  // namespace

Status Slots::Count(Host& host, VariableId variable, const Value& value) {
  size_t byte_count = LongBytes(value);
  const Value& place = values[variable];
  if (std::max(byte_count, LongBytes(place)) < kCountedBytesMin) [[likely]]
    return Status::Ok();
  for (const Value& other : values) {
    if (&other != &place && LongBytes(other) >= kCountedBytesMin) byte_count += LongBytes(other);
  }
  if (!large_values.has_value()) large_values.emplace(&host.memory());
  return large_values->Resize(byte_count);
}

Status Slots::Store(Host& host, VariableId variable, Value&& value) {
  Value& place = values[variable];
  HELIOS_TRY(Count(host, variable, value));
  if (std::max(LongBytes(value), LongBytes(place)) >= kCountedBytesMin) [[unlikely]] {
    // An assignment would keep the memory of the old bytes, here or in `value`.
    const Value old = std::move(place);
  }
  place = std::move(value);
  return Status::Ok();
}

RoutineState::RoutineState(std::shared_ptr<const Program> program, Host& host)
    : program_(std::move(program)), host_(host), queries_(program_->tree().queries.size()) {}

RoutineState::~RoutineState() = default;

LoopState& RoutineState::loop(uint32_t id) { return loops_[id]; }

Status RoutineState::Prepare() {
  // A running call keeps its types to the end.
  if (is_prepared_ && (call_count_ > 0 || ShapesHold())) return Status::Ok();
  is_prepared_ = false;
  types_.clear();
  shapes_.clear();
  loops_.clear();
  for (PreparedQuery& query : queries_) query = PreparedQuery();
  for (const VariableDeclaration& declaration : tree().variables) {
    auto type = Resolve(declaration);
    if (!type.ok()) {
      Status status = std::move(type).status();
      status.mutable_info().position = 0;
      if (declaration.line > 0 && status.info().context.empty()) {
        status.mutable_info().context =
            fmt::format("compilation of PL/pgSQL function \"{}\" near line {}",
                        tree().signature.kind == RoutineKind::kBlock ? "inline_code_block"
                                                                     : tree().signature.name,
                        declaration.line);
      }
      return status;
    }
    types_.push_back(std::move(type).value());
  }
  FindResult();
  is_prepared_ = true;
  return Status::Ok();
}

bool RoutineState::ShapesHold() const {
  if (shapes_.empty()) return true;
  const TypeLookup* const lookup = host_.text_format().lookup;
  return std::ranges::all_of(shapes_, [lookup](const auto& known) {
    if (known.second == nullptr) return true;  // No composite type, and it never becomes one.
    const TypeLookup::UserType* const found = lookup->FindUserType(known.first);
    return found != nullptr && found->field_names == known.second->names &&
           found->field_types == known.second->types;
  });
}

void RoutineState::FindResult() {
  const Signature& signature = tree().signature;
  const std::vector<VariableId>& outputs = tree().outputs;
  RowShape shape;
  const bool is_row =
      outputs.size() > 1 || (signature.kind == RoutineKind::kProcedure && !outputs.empty());
  if (is_row) {
    result_type_ = {type_oid::kRecord};
    for (const VariableId output : outputs) {
      shape.names.push_back(tree().variables[output].name);
      shape.types.push_back(types_[output].type);
    }
  } else {
    result_type_ = outputs.empty() ? signature.result : types_[outputs[0]].type;
    result_shape_ = ShapeOf(result_type_.oid);
  }
  returns_record_ = result_shape_ != nullptr || result_type_.oid == type_oid::kRecord;
  if (!returns_record_) shape = {{signature.name}, {result_type_}};
  if (!shape.types.empty()) result_shape_ = std::make_shared<const RowShape>(std::move(shape));
}

Result<VariableType> RoutineState::Resolve(const VariableDeclaration& declaration) {
  HELIOS_TRY(VariableType variable, ResolveType(declaration));
  if (declaration.collation.empty()) return variable;
  const TypeLookup* const lookup = host_.text_format().lookup;
  const SqlType base = BaseOf(variable.type);
  const TypeInfo* info = FindType(base.valid() ? base.oid : variable.type.oid);
  if (info != nullptr && info->category == TypeCategory::kArray) info = FindType(info->element);
  if (lookup == nullptr || info == nullptr || info->category != TypeCategory::kString) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("collations are not supported by type {}", FormatType(variable.type, lookup));
  }
  HELIOS_TRY(variable.collation,
             lookup->ResolveName(type_oid::kRegcollation, declaration.collation));
  return variable;
}

Result<VariableType> RoutineState::ResolveType(const VariableDeclaration& declaration) {
  if (declaration.type_of != kNone) return types_[declaration.type_of];
  VariableType variable;
  variable.type = declaration.type;
  variable.declared_type = declaration.declared_type;
  if (!declaration.type_text.empty() && !declaration.type.valid()) {
    HELIOS_TRY(variable.type, host_.ResolveType(declaration.type_text));
    if (variable.declared_type.empty()) {
      variable.declared_type = host_.DeclaredTypeOf(declaration.type_text);
    }
    const TypeInfo* const info = FindType(variable.type.oid);
    if (info != nullptr && info->is_pseudo && variable.type.oid != type_oid::kRecord &&
        info->name != "_cstring") {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("variable \"{}\" has pseudo-type {}", declaration.name, info->sql_name);
    }
  }
  variable.shape = ShapeOf(variable.type.oid);
  if (const SqlType base = BaseOf(variable.type); base.valid()) {
    variable.domain = variable.type;
    variable.shape = ShapeOf(base.oid);
    if (variable.shape != nullptr) variable.type = base;
  }
  variable.is_record = variable.type.oid == type_oid::kRecord || variable.shape != nullptr;
  variable.null = NullOf(variable.type);
  return variable;
}

Value RoutineState::NullOf(SqlType type) {
  Value null = Value::Null(type);
  null.SetPhysical(PhysicalTypeOf(type.oid, host_.text_format().lookup));
  return null;
}

RowShapePtr RoutineState::ShapeOf(Oid type) {
  if (FindType(type) != nullptr || type == kInvalidOid) return nullptr;
  const auto known = shapes_.find(type);
  if (known != shapes_.end()) return known->second;
  const TypeLookup* const lookup = host_.text_format().lookup;
  const TypeLookup::UserType* const found =
      lookup == nullptr ? nullptr : lookup->FindUserType(type);
  RowShapePtr shape;
  if (found != nullptr && found->kind == TypeLookup::UserKind::kComposite) {
    shape =
        std::make_shared<RowShape>(RowShape{.names = found->field_names,
                                            .types = found->field_types,
                                            .declared_types = host_.DeclaredTypesOfFields(type)});
  }
  shapes_.emplace(type, shape);
  return shape;
}

SqlType RoutineState::BaseOf(SqlType type) {
  SqlType base;
  const TypeLookup* const lookup = host_.text_format().lookup;
  while (FindType(type.oid) == nullptr && lookup != nullptr) {
    const TypeLookup::UserType* const found = lookup->FindUserType(type.oid);
    if (found == nullptr || found->kind != TypeLookup::UserKind::kDomain) break;
    type = base = found->base;
  }
  return base;
}

RowShapePtr RoutineState::ShapeOf(const Value& record) {
  if (record.type().oid != type_oid::kRecord) return ShapeOf(record.type().oid);
  HELIOS_CHECK(!record.is_null());
  const RecordReader reader(record.bytes());
  const std::vector<std::string_view> names = reader.FieldNames();
  auto shape = std::make_shared<RowShape>();
  for (uint16_t i = 0; i < reader.field_count(); ++i) {
    shape->names.push_back(names.empty() ? fmt::format("f{}", i + 1) : std::string(names[i]));
    shape->types.push_back({reader.field(i).type});
  }
  return shape;
}

Slots RoutineState::TakeSlots() {
  Slots slots;
  if (!spare_slots_.empty()) {
    slots = std::move(spare_slots_.back());
    spare_slots_.pop_back();
  }
  for (const VariableType& type : types_) slots.values.push_back(type.null);
  slots.shapes.resize(types_.size());
  return slots;
}

void RoutineState::ReturnSlots(Slots slots) {
  if (spare_slots_.size() == kSpareSlotsMax) return;
  slots.values.clear();  // Keeps the room, but no large values.
  slots.shapes.clear();
  slots.large_values.reset();
  spare_slots_.push_back(std::move(slots));
}

}  // namespace helios::pl
