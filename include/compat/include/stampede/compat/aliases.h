// Names that earlier releases offered. Stampede's own code uses none of them.
#ifndef STAMPEDE_COMPAT_ALIASES_H_
#define STAMPEDE_COMPAT_ALIASES_H_

namespace stampede {

class ProtocolDriver;
using AnyProtocol = ProtocolDriver;

template <class P>
struct InvariantsOf;
template <class P, class Checks>
class TypedProtocolDriver;
template <class P, class Checks = typename InvariantsOf<P>::Type>
using TypedProtocol = TypedProtocolDriver<P, Checks>;

struct Recording;
using RecordedRun = Recording;

class FindingGroups;
using FindingStories = FindingGroups;

}  // namespace stampede

#endif  // STAMPEDE_COMPAT_ALIASES_H_
