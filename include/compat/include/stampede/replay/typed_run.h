// TypedRun<P, Checks>, and STAMPEDE_DEFINE_RUNS.
#ifndef STAMPEDE_REPLAY_TYPED_RUN_H_
#define STAMPEDE_REPLAY_TYPED_RUN_H_

#include <memory>
#include <utility>

#include "stampede/replay/driver/protocol_run.h"
#include "stampede/replay/driver/typed_protocol_driver.h"

namespace stampede {

template <class P, class Checks>
class TypedRun final : public internal::ProtocolRun {
 public:
  TypedRun(const RunOptions<P>& options, Checks checks, RunStart start)
      : ProtocolRun(std::make_shared<const internal::ProtocolTable>(internal::TableOf<P>(nullptr)),
                    Erased(options), internal::NewChecks<P>(std::move(checks)), std::move(start)) {}

 private:
  static ProtocolOptions<P> Erased(const RunOptions<P>& options) {
    ProtocolOptions<P> any;
    ProtocolOptions<P>::Of(any) = options;
    return any;
  }
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_TYPED_RUN_H_
