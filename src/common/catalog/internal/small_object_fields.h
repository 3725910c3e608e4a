// The fields of the smaller objects in their records, for object_codec.cc: reading and writing
// visit the same lists.
#pragma once

#include "common/catalog/access_token.h"
#include "common/catalog/aggregate.h"
#include "common/catalog/cast.h"
#include "common/catalog/collation.h"
#include "common/catalog/event_trigger.h"
#include "common/catalog/foreign_data.h"
#include "common/catalog/statistics_object.h"
#include "common/catalog/user_operator.h"

namespace helios::catalog {

inline constexpr auto kTokenFields = [](auto& io, AccessToken& token) {
  io.Field("name", token.name);
  io.Field("hash", token.hash);
  io.Field("created_us", token.created_us);
  io.Optional("expires_us", token.expires_us);
};

template <typename Io>
void Fields(Io& io, Cast& cast) {
  io.Field("source", cast.source);
  io.Field("target", cast.target);
  io.Field("function", cast.function);
  io.Enum("context", cast.context);
  io.Enum("method", cast.method);
}

template <typename Io>
void Fields(Io& io, Wrapper& wrapper) {
  io.Enum("handler", wrapper.handler);
  io.Enum("validator", wrapper.validator);
  io.Field("extension", wrapper.extension);
  io.Field("options", wrapper.options);
}

template <typename Io>
void Fields(Io& io, ForeignServer& server) {
  io.Field("wrapper", server.wrapper);
  io.Field("type", server.type);
  io.Field("version", server.version);
  io.Field("options", server.options);
}

template <typename Io>
void Fields(Io& io, UserMapping& mapping) {
  io.Field("server", mapping.server);
  io.Field("options", mapping.options);
}

template <typename Io>
void Fields(Io& io, Collation& collation) {
  io.Enum("provider", collation.provider);
  io.Field("locale", collation.locale);
  io.Field("deterministic", collation.deterministic, true);
  io.Field("version", collation.version);
}

template <typename Io>
void Fields(Io& io, EventTrigger& trigger) {
  io.Field("event", trigger.event);
  io.Field("tags", trigger.tags);
  io.Field("function", trigger.function);
  io.Field("enabled", trigger.enabled, 'O');
}

template <typename Io>
void Fields(Io& io, UserOperator& op) {
  io.Field("left", op.left);
  io.Field("right", op.right);
  io.Field("result", op.result);
  io.Field("function", op.function);
  io.Field("commutator", op.commutator);
  io.Field("negator", op.negator);
  io.Field("restriction_estimator", op.restriction_estimator);
  io.Field("join_estimator", op.join_estimator);
  io.Field("hashes", op.hashes);
  io.Field("merges", op.merges);
}

constexpr auto kStatisticsExpressionFields = [](auto& io, StatisticsObject::Expression& one) {
  io.Field("sql", one.sql);
  io.Field("type", one.type.oid);
  io.Field("typmod", one.type.typmod, -1);
};

constexpr auto kDistinctFields = [](auto& io, JointStatistics::Distinct& distinct) {
  io.Field("members", distinct.members);
  io.Field("count", distinct.count);
};

constexpr auto kDependencyFields = [](auto& io, JointStatistics::Dependency& dependency) {
  io.Field("from", dependency.from);
  io.Field("to", dependency.to);
  io.Field("degree", dependency.degree);
};

constexpr auto kCommonFields = [](auto& io, JointStatistics::Common& common) {
  io.Keys("values", common.values);
  io.Field("fraction", common.fraction);
  io.Field("base", common.base_fraction);
};

constexpr auto kExpressionStatisticsFields = [](auto& io, ColumnStatistics& expression) {
  io.Field("nulls", expression.null_fraction);
  io.Field("width", expression.width_bytes);
  io.Field("distinct", expression.distinct);
  io.Field("correlation", expression.correlation);
  io.Field("fractions", expression.common_fractions);
  io.Keys("common", expression.common_values);
  io.Keys("bounds", expression.bounds);
};

template <typename Io>
void Fields(Io& io, StatisticsObject& object) {
  io.Field("table", object.table);
  io.Field("columns", object.columns);
  io.List("expressions", object.expressions, kStatisticsExpressionFields);
  io.Field("kinds", object.kinds);
  io.Field("target", object.target, -1);
  JointStatistics& facts = object.facts;
  io.Field("analyzed_rows", facts.row_count);
  io.List("distinct", facts.distinct, kDistinctFields);
  io.List("dependencies", facts.dependencies, kDependencyFields);
  io.List("common", facts.common, kCommonFields);
  io.List("of_expressions", facts.expressions, kExpressionStatisticsFields);
}

template <typename Io>
void Fields(Io& io, Aggregate& aggregate) {
  Aggregate::Steps& plain = aggregate.plain;
  io.Field("transition", plain.transition);
  io.Field("state", plain.state);
  io.Optional("initial", plain.initial);
  io.Field("final", plain.final);
  io.Field("final_extra", plain.final_extra);
  io.Field("final_modify", plain.final_modify, 'r');
  io.Field("state_bytes", plain.state_bytes);
  Aggregate::Steps& moving = aggregate.moving;
  io.Field("moving_transition", moving.transition);
  io.Field("moving_state", moving.state);
  io.Optional("moving_initial", moving.initial);
  io.Field("moving_final", moving.final);
  io.Field("moving_final_extra", moving.final_extra);
  io.Field("moving_final_modify", moving.final_modify, 'r');
  io.Field("moving_state_bytes", moving.state_bytes);
  io.Field("inverse", aggregate.inverse);
  io.Field("combine", aggregate.combine);
  io.Field("sort_operator", aggregate.sort_operator);
}

}  // namespace helios::catalog
