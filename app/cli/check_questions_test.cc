// `stampede check` on files that can be read in several ways.
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <map>
#include <random>
#include <string>

#include "tests/command.h"

namespace stampede {
namespace {

struct GuessCase {
  std::string text;
  std::string flags;
  int code;
  std::string says;
};

void ExpectChecks(const std::vector<GuessCase>& cases) {
  const std::string file = NewFolder() + "/history.txt";
  for (const GuessCase& test : cases) {
    std::ofstream(file) << test.text;
    const Result result = Stampede("check " + file + " " + test.flags);
    EXPECT_EQ(result.code, test.code) << test.text << test.flags << "\n"
                                      << result.out << result.err;
    EXPECT_THAT(result.out + result.err, testing::HasSubstr(test.says)) << test.text;
  }
}

TEST(CheckQuestions, TakesNoWordOfFailureForSuccessOrForAValue) {
  const std::string head = "client,op,value,result,call,return\n";
  const std::string empty = head + "0,enqueue,1,,1,2\n0,dequeue,,1,3,4\n0,dequeue,,empty,5,6\n";
  const std::string full = head + "0,enqueue,1,full,1,2\n0,enqueue,2,,3,4\n0,dequeue,,2,5,6\n";
  ExpectChecks({
      {head + "0,write,1,failed,1,2\n1,read,,1,5,6\n", "", 1, "violation"},
      {head + "0,write,1,,1,2\n0,write,2,timeout,3,4\n1,read,,1,5,6\n", "", 0, "ok"},
      {head + "0,write,1,,1,2\n0,cas,\"[1,2]\",timeout,3,4\n1,read,,1,5,6\n", "", 0, "ok"},
      {head + "0,write,1,,1,2\n0,cas,\"[5,2]\",0,3,4\n1,read,,1,5,6\n", "", 0, "ok"},
      {head + "0,write,timeout,,1,2\n1,read,,timeout,5,6\n", "", 0, "ok"},
      {head + "0,write,1,,1,2\n1,read,,timeout,5,6\n", "", 2, "which no operation writes"},
      {full, "", 2, "which no operation writes"},
      {full, "--outcome full=fail", 0, "ok"},
      {empty, "", 2, "which no operation writes"},
      {empty, "--outcome empty=ok", 0, "ok"},
      {head + "0,incr,,1,1,2\n1,incr,,1,3,4\n1,read,,2,5,6\n", "", 1, "violation"},
      {R"({"client": 0, "op": "write", "value": 1, "result": {"error": "timeout"}, "call": 1, "return": 2}
{"client": 1, "op": "read", "result": null, "call": 3, "return": 4})",
       "", 0, "ok"},
      {"client,op,value,failed,call,return\n0,write,1,true,1,2\n1,read,1,false,3,4\n", "", 1,
       "violation"},
      {"client,op,value,ok,call,return\n0,write,1,pass,1,2\n1,read,2,ACK,3,4\n", "", 1,
       "violation"},
      {"client,op,delta,result,call,return\n0,inc,5,,1,2\n1,read,,1,3,4\n", "", 2,
       "holds the amounts"},
      {"client,op,account,value,call,return\n0,write,a,1,1,2\n1,read,b,1,3,4\n", "", 2,
       "names the keys"},
  });
}

TEST(CheckQuestions, GivesNoVerdictThatDependsOnASkippedColumn) {
  const std::string values = "who,op,key,payload,start,end,out\n1,put,a,x,1,2,\n2,get,a,,3,4,\n";
  const std::string answers = "client,op,value,got,start,end\n1,write,5,,1,2\n2,read,,5,3,4\n";
  const std::string stale = "client,op,value,got,start,end\n1,write,5,,3,9\n2,read,,5,1,2\n";
  const std::string statuses =
      "client,op,value,state,start,end\n1,write,5,ok,1,2\n1,write,6,failed,3,4\n2,read,5,ok,5,6\n";
  const std::string hidden =
      "client,op,value,state,start,end\n1,write,6,failed,3,4\n2,read,6,ok,5,6\n";
  const std::string keys =
      "client,op,reg,value,start,end\n1,write,a,5,1,2\n1,write,b,6,3,4\n2,read,a,5,5,6\n";
  const std::string events = R"({"process": 0, "type": "invoke", "f": "write", "value": 1}
{"process": 0, "type": "ok", "f": "write", "value": 1}
{"process": 0, "type": "invoke", "f": "read", "value": null}
{"process": 0, "type": "ok", "f": "read", "value": null, "seen": 1}
)";
  ExpectChecks({
      {values, "", 2, "--column payload=value --column who=client"},
      {values, "--column payload=value", 1, "violation"},
      {answers, "", 2, "whether the column 'got' holds the answers"},
      {answers, "--column got=output", 0, "ok"},
      {answers, "--column GOT=skip", 1, "violation"},
      {stale, "", 2, "whether the column 'got' holds the answers"},
      {statuses, "", 2, "whether the column 'state' says how the operations ended"},
      {statuses, "--verdict-only", 2, "whether the column 'state'"},
      {statuses, "--column state=status", 0, "ok"},
      {hidden, "", 2, "whether the column 'state'"},
      {keys, "", 2, "whether the column 'reg' names the keys"},
      {keys, "--column reg=key", 0, "ok"},
      {events, "", 2, "whether the column 'seen' holds the answers"},
      {events, "--column seen=output", 0, "ok"},
      {R"({"process": 0, "type": "invoke", "f": "write", "data": 1})", "", 2,
       "--column 'data=value'"},
      {R"({"op": "put", "key": "a", "data": 1, "call": 1, "return": 2})", "", 2,
       "--column data=value"},
      {"client,op,value,node,start,end\n1,write,5,n1,1,2\n2,read,6,n2,3,4\n", "", 1,
       "--column NAME=key"},
      {values, "--column payload=valeu", 2, "one of skip, op"},
  });
}

TEST(CheckQuestions, NamesTheColumnThatIsMissing) {
  const std::string table = "client,verb,key,value,start,end\n1,put,a,x,1,2\n";
  ExpectChecks({
      {table, "", 2, "--column verb=op"},
      {table, "--column verb=op", 0, "ok"},
      {"client,op,key,value,t0,t1\n1,put,a,x,1,2\n", "", 2, "--column t0=call --column t1=return"},
      {"client,op,key,value,t0,t1\n1,put,a,x,1,2\n", "--column t0=call --column t1=return", 0,
       "ok"},
      {R"({"verb": "put", "key": "a", "value": 1, "call": 1, "return": 2})", "", 2,
       "--column verb=op"},
  });
}

TEST(CheckQuestions, TakesAColumnOfWordsForStatuses) {
  const std::string head = "client,op,key,value,start,end,result\n1,put,a,7,1,2,OK\n";
  ExpectChecks({
      {head + "2,get,a,7,3,4,OK\n", "", 0, "ok"},
      {head + "2,get,a,8,3,4,OK\n", "", 1, "violation"},
      {head + "1,put,a,8,3,4,FAIL\n2,get,a,7,5,6,ok\n", "", 0, "ok"},
      {head + "1,put,a,8,3,4,EBUSY\n2,get,a,7,5,6,OK\n", "", 2, "--outcome EBUSY=info"},
      {head + "2,get,a,,3,4,7\n", "", 0, "ok"},
      {"client,op,key,value,start,end,result\n1,put,a,ok,1,2,\n2,get,a,,3,4,ok\n", "", 0,
       "key a: \"ok\""},
      {R"({"op": "put", "key": "a", "value": 7, "call": 1, "return": 2, "result": "success"}
{"op": "get", "key": "a", "value": 7, "call": 3, "return": 4, "result": "success"})",
       "", 0, "ok"},
  });
}

TEST(CheckQuestions, AsksAboutASkippedColumnWithWordsForSuccess) {
  const auto table = [](const std::string& name, const std::string& yes, const std::string& no) {
    return "client,op,key,value,result,call,return," + name + "\n0,write,x,1,,1,2," + yes +
           "\n0,write,x,2,,3,4," + no + "\n1,read,x,,1,5,6," + yes + "\n";
  };
  const std::string asks = "says how the operations ended";
  ExpectChecks({
      {table("committed", "true", "false"), "", 2, asks},
      {table("succeeded", "1", "0"), "", 2, asks},
      {table("acked", "yes", "no"), "", 2, asks},
      {table("state", "done", "aborted"), "", 2, asks},
      {table("grpc", "OK", "DEADLINE_EXCEEDED"), "", 2, asks},
      {table("server", "east", "west"), "", 2, "--column server=skip"},
      {table("server", "east", "west"), "--column server=skip", 1, "violation"},
      {table("server", "east", "east"), "", 1, "violation"},
      {table("shard", "1", "0"), "", 2, asks},
      {table("remark", "", "slow"), "", 2, asks},
  });
}

// The second write ends with the status `no`. The last read returns `seen`.
std::string WithStatuses(const std::string& name, const std::string& yes, const std::string& no,
                         const std::string& seen) {
  return "client,op,value,result,call,return," + name + "\n0,write,1,,1,2," + yes +
         "\n0,write,2,,3,4," + no + "\n1,read,," + seen + ",5,6," + yes + "\n";
}
std::string TransactionsWithStatuses(const std::string& name, const std::string& yes,
                                     const std::string& no) {
  return "client,op,value,call,return," + name + "\n0,txn,[[:w :x 1]],1,2," + yes +
         "\n0,txn,[[:w :x 2]],3,4," + no + "\n1,txn,[[:r :x 2]],5,6," + yes + "\n";
}

TEST(CheckQuestions, AsksAboutUnknownStatusesWhateverTheVerdict) {
  using Words = std::array<std::string, 3>;
  for (const auto& [name, yes, no] :
       {Words{"state", "COMMIT", "UNDONE"}, Words{"reply", "ack", "nack"}, Words{"rc", "0", "-1"},
        Words{"applied", "Y", "N"}, Words{"succeeded", "OK", "NOK"}, Words{"state", "ok", ""},
        Words{"exception", "", "ECONNREFUSED"}, Words{"is_error", "0", "1"},
        Words{"has_error", "False", "True"}, Words{"errmsg", "", "deadlock detected"},
        Words{"failure_reason", "", "full"}}) {
    const std::string asks = "the column '" + name + "'";
    ExpectChecks(
        {{WithStatuses(name, yes, no, "1"), "", 2, asks},
         {WithStatuses(name, yes, no, "2"), "", 2, asks},
         {TransactionsWithStatuses(name, yes, no), "--consistency serializable", 2, asks}});
  }
  ExpectChecks({{WithStatuses("state", "A", "B", "2"), "", 2, "--outcome A=ok --outcome B=info"},
                {WithStatuses("server", "A", "B", "2"), "", 2, "--column server=skip"},
                {WithStatuses("has_error", "False", "True", "2"), "", 2,
                 "--outcome False=ok --outcome True=info"},
                {WithStatuses("timed_out", "False", "True", "1"), "", 2,
                 "--outcome False=ok --outcome True=info"},
                {WithStatuses("timeout", "False", "True", "2"), "", 0, "ok"},
                {WithStatuses("timeout", "500", "900", "1"), "", 1, "violation"},
                {WithStatuses("failed_attempts", "0", "2", "2"), "", 0, "ok"},
                {WithStatuses("failed_attempts", "0", "2", "1"), "--column failed_attempts=skip", 1,
                 "violation"}});
}

TEST(CheckQuestions, AsksAboutAColumnThatMarksExceptionsWhateverItsName) {
  const std::string asks = "says how the operations ended";
  std::string late = "client,op,value,result,call,return,note\n";
  for (int i = 0; i < 60'000; ++i)
    late += "0,write,1,," + std::to_string(2 * i) + "," + std::to_string(2 * i + 1) + ",\n";
  late += "0,write,2,,200001,200002,read: ETIMEDOUT\n1,read,,1,200003,200004,\n";
  ExpectChecks({
      {WithStatuses("lost", "False", "True", "2"), "", 2, asks},
      {WithStatuses("dropped", "no", "yes", "2"), "", 2, "--outcome no=ok --outcome yes=info"},
      {WithStatuses("client_timeout", "0", "1", "1"), "", 2, asks},
      {WithStatuses("note", "", "context deadline exceeded", "1"), "", 2, asks},
      {WithStatuses("note", "fast", "i/o timeout", "1"), "", 2, asks},
      {late, "", 2, asks},
      {TransactionsWithStatuses("lost", "false", "true"), "--consistency serializable", 2, "lost"},
      // A timeout may have taken effect, and it explains no value that nobody wrote.
      {WithStatuses("client_timeout", "0", "1", "2"), "", 0, "ok"},
      {WithStatuses("note", "", "i/o timeout", "2"), "", 0, "ok"},
      {WithStatuses("note", "", "i/o timeout", "3"), "", 1, "violation"},
      {WithStatuses("timeout_s", "1", "1", "1"), "", 1, "violation"},
  });
}

TEST(CheckQuestions, ReadsAFlagInTheColumnOfErrors) {
  ExpectChecks(
      {{WithStatuses("error", "false", "false", "1"), "", 1, "violation"},
       {WithStatuses("error", "False", "True", "1"), "", 0, "3 operations"},
       {WithStatuses("err", "false", "true", "2"), "", 0, "3 operations"},
       {WithStatuses("error", "false", "true", "2"), "--outcome true=fail", 1, "violation"},
       {WithStatuses("ok,error", "1,false", "0,true", "2"), "", 1, "violation"}});
}

TEST(CheckQuestions, DropsNoReadThatFoundNothing) {
  const std::string written = WithStatuses("success,error", "true,", "true,", "2");
  ExpectChecks({{written + "1,read,,,7,8,false,no such host\n", "", 0, "ok"},
                {written + "1,read,,,7,8,false,redis: nil\n", "", 2, "--outcome 'redis: nil=ok'"},
                {written + "1,read,,,7,8,false,missing\n", "", 2, "--outcome missing=ok"},
                {written + "1,read,,,7,8,false,E17\n", "--outcome E17=ok", 1, "violation"}});
  for (const auto& [names, yes, no, word] :
       {std::array<std::string, 4>{"success,error", "true,", "false,key-not-found",
                                   "key-not-found"},
        {"status,error", "ok,", "error,NoSuchKey", "NoSuchKey"},
        {"status,error", "ok,", "fail,NOT_FOUND", "NOT_FOUND"},
        {"status,ok", "ok,true", "404,false", "404"},
        {"success,error", "true,", "false,ErrNoKey", ""}}) {
    const std::string lost = "client,op,key,value,result,call,return," + names +
                             "\n0,put,x,1,,1,2," + yes + "\n1,get,x,,,5,6," + no + "\n";
    if (word.empty()) {
      ExpectChecks({{lost, "", 1, "violation"}});
      continue;
    }
    ExpectChecks({{lost, "", 2, "--outcome " + word + "=ok"},
                  {lost, "--outcome " + word + "=ok", 1, "violation"},
                  {lost, "--outcome " + word + "=fail", 4, "no read has an answer"}});
  }
}

// What a row of a generated table has in its last columns.
struct EndingsOfRows {
  std::string names, ok, failed, absent;
};

// Operations in a row on a map, some of which fail. A broken map loses a key or applies a write
// that fails, and the next read shows it.
std::string GeneratedTable(std::mt19937& random, const EndingsOfRows& endings, bool is_broken) {
  std::string text = "client,op,key,value,result,call,return," + endings.names + "\n";
  std::map<std::string, std::string> map;
  int now = 0;
  const auto row = [&](const std::string& fields, const std::string& ending) {
    now += 2;
    text += "0," + fields + "," + std::to_string(now) + "," + std::to_string(now + 1) + "," +
            ending + "\n";
  };
  const auto write = [&](const std::string& key, bool fails, bool applies) {
    const std::string value = std::to_string(now);
    if (applies) map[key] = value;
    row("put," + key + "," + value + ",", fails ? endings.failed : endings.ok);
  };
  const auto read = [&](const std::string& key) {
    row("get," + key + ",," + map[key], map[key].empty() ? endings.absent : endings.ok);
  };
  const bool reads_fail = random() % 2 == 0;
  for (int i = 0; i < 60; ++i) {
    const std::string key = "k" + std::to_string(random() % 4);
    const bool fails = random() % 6 == 0;
    if (random() % 3 == 0)
      write(key, fails, !fails);
    else if (fails && reads_fail)
      row("get," + key + ",,", endings.failed);
    else
      read(key);
  }
  write("k0", false, true);
  write("k0", true, is_broken && endings.absent == endings.ok);
  if (is_broken && endings.absent != endings.ok) map.clear();
  read("k0");
  return text;
}

TEST(CheckQuestions, GivesNoWrongVerdictOnGeneratedTablesWithMadeUpWords) {
  std::mt19937 random(1);
  const auto word = [&random] { return "w" + std::to_string(random() % 100'000); };
  const std::string file = NewFolder() + "/history.csv";
  for (int i = 0; i < 120; ++i) {
    const bool is_broken = i % 2 == 1;
    const std::string name = word();
    const std::string yes = i % 4 < 2 ? word() : std::to_string(i / 4 % 2);
    const std::string no = i % 4 < 2 ? word() : std::to_string(1 - i / 4 % 2);
    const std::vector<std::pair<EndingsOfRows, std::string>> dialects = {
        {{name, yes, no, yes},
         "--column " + name + "=status --outcome " + yes + "=ok --outcome " + no + "=fail"},
        {{"ok,error", "true,", "false," + word(), "false," + name}, "--outcome " + name + "=ok"},
        {{"ok,error", "1,", "0," + word(), "0,"}, "--outcome no-error=ok"}};
    const auto& [endings, flags] = dialects[static_cast<std::size_t>(i % 3)];
    const std::string text = GeneratedTable(random, endings, is_broken);
    std::ofstream(file) << text;
    Result result = Stampede("check " + file);
    if (result.code == 2) {  // The user knows that these failures did not happen.
      std::string answer = result.err.substr(result.err.rfind("check " + file));
      answer.resize(answer.find('\n'));
      for (std::size_t at = 0; (at = answer.find("=info")) != std::string::npos;)
        answer.replace(at, 5, "=fail");
      result = Stampede(answer);
    }
    ASSERT_EQ(result.code, is_broken ? 1 : 0) << text << result.out << result.err;
    ASSERT_THAT(result.out, testing::Not(testing::HasSubstr("depends on")));
    const Result told = Stampede("check " + file + " " + flags);
    ASSERT_EQ(told.code, is_broken ? 1 : 0) << text << flags << "\n" << told.out << told.err;
  }
}

TEST(CheckQuestions, AsksAboutAnErrorThatOnlyReadsHave) {
  const std::string written = WithStatuses("success,error", "true,", "true,", "2");
  const auto thrice = [](const std::string& error) {
    const std::string read = "1,read,,,7,8,false," + error + "\n";
    return read + read + read;
  };
  const std::string asks = "x 'E17', only reads";
  ExpectChecks({
      {written + "1,read,,,7,8,false,E17\n", "", 2, asks},
      {written + thrice("E17"), "", 2, asks},
      {written + thrice("E17"), "", 2, "--outcome E17=ok"},
      {written + thrice("E17"), "--outcome E17=fail", 0, "ok"},
      {written + thrice("key not found in session"), "", 2, "found nothing"},
      {written + "2,read,,,0,1,false,E1\n" + thrice("E17"), "--outcome E1=ok", 2, asks},
      {written + thrice("KeyError: 'k'"), "", 2, R"(--outcome 'KeyError: '\''k'\''=ok')"},
      {written + thrice("KeyError: 'k'"), "--outcome KeyError*=ok", 1, "violation"},
      {written + "1,read,,NOT_FOUND,7,8,false,\n", "", 2, "--outcome NOT_FOUND=ok"},
      {written + "1,read,,NOT_FOUND,7,8,false,\n", "--outcome NOT_FOUND=ok", 1, "violation"},
      {written + thrice("no quorum"), "", 0, "ok"},
      {WithStatuses("via", "disk", "shed", "1"), "", 2, "--column via=status"},
      {written + thrice("connection refused"), "", 0, "ok"},
      {written + thrice("E17") + "0,write,3,,9,10,false,E17\n", "", 0, "ok"},
      {written + thrice("E17") + "2,read,,,0,1,true,\n", "", 0, "ok"},
      {WithStatuses("flag", "1", "0", "2"), "", 2, "--column flag=status"},
      {TransactionsWithStatuses("flag", "1", "0"), "--consistency serializable", 2, "'flag' says"},
  });
}

TEST(CheckQuestions, AppliesNoOutcomeOfAStatusToAValue) {
  const auto table = [](const std::string& name, const std::string& yes, const std::string& value,
                        const std::string& seen) {
    return "client,op,value,result,call,return," + name + "\n0,write," + value + ",,1,2," + yes +
           "\n0,write,7,,3,4," + yes + "\n1,read,," + seen + ",5,6," + yes + "\n0,write," + value +
           "," + value + ",7,8," + yes + "\n1,read,," + value + ",9,10," + yes + "\n";
  };
  using Words = std::array<std::string, 4>;
  for (const auto& [name, yes, value, flags] :
       {Words{"status", "200", "200", "--outcome 200=ok"},
        Words{"status", "0", "1", "--outcome 0=ok --outcome 1=fail"},
        Words{"error", "", "110", "--outcome 110=info"},
        Words{"status", "applied", "lost", "--outcome applied=ok --outcome lost=fail"}}) {
    ExpectChecks({{table(name, yes, value, "7"), flags, 0, "5 operations"},
                  {table(name, yes, value, value), flags, 1, "violation"}});
  }
  ExpectChecks(
      {{table("status", "200", "5", "503"), "--outcome 200=ok --outcome 503=fail", 1, "503"},
       {table("status", "200", "5", "-1"), "--outcome 200=ok --outcome=-1=ok", 1, "nil"}});
}

TEST(CheckQuestions, AsksAboutASkippedColumnThatTellsOfMissingKeys) {
  const auto table = [](const std::string& names, const std::string& yes, const std::string& no) {
    const std::string read = "1,read,,,7,8," + no + "\n";
    return WithStatuses(names, yes, yes, "2") + read + read + read;
  };
  const std::string asks = "only reads: ok if they found nothing";
  const std::string flagged = table("error,message", "false,", "true,gone");
  ExpectChecks({
      {table("status,reason", "ok,", "failed,not found"), "", 2, asks},
      {table("status,reason", "ok,", "failed,not found") + "2,read,,,0,1,ok,\n", "", 2, asks},
      {flagged, "", 2, asks},
      {flagged, "--column message=error", 2, "--outcome gone=ok"},
      {flagged, "--column message=error --column error=skip --outcome gone=ok", 1, "violation"},
      {table("status,reason", "ok,", "failed,connection refused"), "--column reason=error", 0,
       "ok"},
      {WithStatuses("status,why", "ok,", "ok,", "2") + "1,read,,,7,8,fail,E17\n", "", 2, asks},
      {table("status,found", "ok,True", "fail,False"), "", 2, "the column 'found'"},
      {table("status,found", "ok,True", "fail,False"), "--outcome fail=ok --column found=skip", 1,
       "violation"},
      {table("status,millis", "ok,3", "failed,1000"), "--outcome failed=fail", 0, "ok"},
      {table("status,node", "ok,n1", "failed,n1"), "", 2, "3 x 'failed', only reads"},
  });
}

TEST(CheckQuestions, TakesNoOperationWithAnErrorForAnswered) {
  const std::string row = "1,read,,,7,8,";
  const std::string done = WithStatuses("status,error", "done,<nil>", "done,None", "2") + row;
  const std::string okay = WithStatuses("status,error", "ok,", "ok,", "2") + row + "ok,timeout\n";
  ExpectChecks({
      {done + "done,timeout\n", "", 0, "ok"},
      {done + "done,E17\n", "", 2, "--outcome E17=ok"},
      {okay, "", 2, "--outcome timeout=info"},
      {okay, "--outcome timeout=info", 0, "ok"},
      {WithStatuses("status,error", "ok,", "ok,busy", "1"), "", 2, "--outcome busy=info"},
      {WithStatuses("status,error", "ok,", "ok,busy", "1"), "--outcome busy=fail", 0, "ok"},
      {WithStatuses("status,error", "ok,NO_ERROR", "ok,none", "1"), "", 1, "violation"},
      {WithStatuses("status,node", "ok,n1", "timeout,n2", "3"), "", 1, "violation"},
      {WithStatuses("status,zone", "ok,unknown", "timeout,n2", "3"), "", 1, "violation"},
      {okay, "--outcome timeout=ok", 1, "violation"},
      {"client,op,value,result,call,return,code\n0,txn,[[:r :x nil]],,1,2,LATE\n",
       "--consistency serializable", 2, "--column NAME=status"},
  });
}

TEST(CheckQuestions, AsksWhetherAFailureWithATimeoutMayHaveHappened) {
  const std::string asks = "=info";
  using Words = std::array<std::string, 4>;
  for (const auto& [names, yes, no, flags] :
       {Words{"success,timeout", "true,false", "false,true", "--column timeout=error"},
        Words{"status,timed_out", "ok,false", "failed,true", "--column timed_out=error"},
        Words{"success,exception", "true,", "false,TimeoutError", "--column exception=error"},
        Words{"ok,kind", "true,", "false,unknown", "--column kind=error"},
        Words{"ok,indeterminate", "true,false", "false,true", "--column indeterminate=error"},
        Words{"ok,errno", "1,0", "0,110", "--column errno=error --outcome 0=ok --outcome 110=info"},
        Words{"ok,status", "true,ok", "false,504", "--outcome 504=info"},
        Words{"ok,error", "true,", "false,ECONNRESET", "--outcome ECONNRESET=info"},
        Words{"status,error", "ok,", "failed,timeout", "--outcome timeout=info"}}) {
    const std::string seen = WithStatuses(names, yes, no, "2");
    ExpectChecks(
        {{seen, "", 2, asks},
         {seen, flags + " --outcome true=info", 0, "ok"},
         {WithStatuses(names, yes, no, "1"), "", 0, "ok"},
         {WithStatuses(names, yes, no, "3"), "", 1, "violation"},
         {TransactionsWithStatuses(names, yes, no), "--consistency serializable", 2, asks}});
  }
  const std::string both =
      WithStatuses("rc", "0", "1", "1") + "0,write,3,,7,8,124\n1,read,,3,9,10,0\n";
  ExpectChecks({
      {both, "", 2, "the column 'rc'"},
      {WithStatuses("status,error", "ok,", "failed,timeout", "2"), "--outcome timeout=fail", 1,
       "violation"},
      {WithStatuses("success,timeout", "true,500", "false,500", "2"), "--outcome no-error=fail", 1,
       "violation"},
      {WithStatuses("success,timeout", "true,false", "false,false", "2"), "", 2,
       "--outcome no-error=info"},
      {WithStatuses("success,error", "true,", "false,ErrMaybe", "2"), "", 0, "ok"},
  });
}

TEST(CheckQuestions, AsksAboutAnEmptyStatusAmongOthers) {
  const std::string asks = "(an empty status)";
  for (const char* name : {"status", "ok"}) {
    const std::string right = WithStatuses(name, "True", "", "1");
    const std::string wrong = WithStatuses(name, "True", "", "2");
    ExpectChecks(
        {{right, "", 2, asks},
         {wrong, "", 2, asks},
         {right, "--outcome =fail", 0, "ok"},
         {wrong, "--outcome =fail", 1, "violation"},
         {right, "--outcome =ok", 1, "violation"},
         {TransactionsWithStatuses("status", "ok", ""), "--consistency serializable", 2, asks},
         {WithStatuses(name, "True", "", "3"), "", 1, "the violation remains if"},
         {WithStatuses(name, "", "false", "1"), "", 0, "ok"}});
  }
}

TEST(CheckQuestions, TakesNoResultOfAWriteForItsStatus) {
  const std::string head = "client,op,value,result,call,return,status\n";
  for (const std::string& table :
       {head + "0,write,1,1,1,2,ok\n0,write,2,2,3,4,\n1,read,,2,5,6,ok\n",
        head + "0,txn,[[:w :x 1]],[[:w :x 1]],1,2,ok\n0,txn,[[:w :x 2]],[[:w :x 2]],3,4,\n"
               "1,txn,[[:r :x nil]],[[:r :x 2]],5,6,ok\n"}) {
    const std::string level =
        table.find("txn") == std::string::npos ? "" : "--consistency serializable ";
    ExpectChecks({{table, level, 2, "(an empty status)"},
                  {table, level + "--outcome =fail", 1, "violation"},
                  {table, level + "--outcome =ok", 0, "ok"}});
  }
}

TEST(CheckQuestions, ReportsTheViolationOfTheMildestReading) {
  const std::string head = "client,op,value,call,return,ok,error\n0,write,1,1,2,true,\n";
  const std::string seen = head + "0,write,2,3,4,false,deposed\n1,read,2,5,6,true,\n";
  ExpectChecks({
      {seen, "", 2, "1 x 'deposed'"},
      {seen + "0,write,3,7,8,true,\n1,read,1,9,10,true,\n", "", 1, "no order explains line 6"},
      {head + "0,write,2,3,4,false,deposed\n1,read,1,5,6,true,\n", "", 0, "ok"},
  });
}

TEST(CheckQuestions, AsksOnceAboutAllWordsAndOnlyIfTheyMatter) {
  const std::string head = "client,op,value,call,return,status\n0,write,1,1,2,KEPT\n";
  const std::string more = "0,write,2,3,4,KEPT\n0,write,3,3,4,TORN\n";
  ExpectChecks({
      {head + more + "1,read,1,5,6,ok\n", "", 2, "2 x 'KEPT'\n    1 x 'TORN'"},
      {head + more + "1,read,1,5,6,ok\n", "", 2, "--outcome KEPT=ok --outcome TORN=info"},
      {head + more + "1,read,9,5,6,ok\n", "", 1, "violation"},
      {head + "1,read,,0,1,ok\n", "", 0, "ok"},
  });
}

TEST(CheckQuestions, AsksAboutAPlaceholderForNothing) {
  const std::string start = "client,op,value,call,return\n0,read,0,1,2\n0,write,7,3,4\n";
  ExpectChecks({{start + "1,read,7,5,6\n", "", 2, "--absent 0"},
                {start + "1,read,0,5,6\n", "", 1, "no order explains line 4"}});
}

TEST(CheckQuestions, SaysWhichGuessAViolationRestsOn) {
  const std::string failed = R"([0, "invoke", "write", 1], [0, "ok", "write", 1],
[0, "invoke", "cas", [1, 2]], [0, "fail", "cas", [1, 2]]])";
  ExpectChecks({
      {"0 :invoke :read nil\n0 :ok :read 7\n", "", 1, "--initial"},
      {"0 :invoke :add 1\n0 :ok :add 1\n0 :invoke :read nil\n0 :ok :read 8\n", "", 1, "begin at 0"},
      {"[" + failed, "", 1, "--failed-cas unknown"},
      {"0 :invoke :enqueue 1\n0 :ok :enqueue 1\n0 :invoke :enqueue 2\n0 :ok :enqueue 2\n0 :invoke "
       ":dequeue nil\n0 :ok :dequeue 2\n",
       "", 1, "--model unordered-queue"},
      {"0 :invoke :add 1\n0 :ok :add 1\n0 :invoke :read nil\n0 :ok :read \"x\"\n", "", 2,
       "the model counter is a guess from the operations; --model"},
  });
}

TEST(CheckQuestions, ReadsCountersAsPeopleRecordThem) {
  const auto twice = [](const std::string& f) {
    return "0 :invoke :" + f + " 1\n0 :ok :" + f + " 1\n0 :invoke :" + f + " 1\n0 :ok :" + f +
           " 1\n";
  };
  const auto read = [](const std::string& sum) {
    return "1 :invoke :read nil\n1 :ok :read " + sum + "\n";
  };
  ExpectChecks({
      {read("nil") + twice("add") + read("2"), "", 0, "a read of null counts as a sum of 0"},
      {twice("add") + read("nil"), "", 1, "violation"},
      {twice("decr") + read("-2"), "", 0, "ok"},
      {twice("add-and-get"), "", 1, "violation"},
      {twice("add"), "--model accumulator", 1, "violation"},
      {twice("add") + "0 :invoke :add 1\n0 :ok :add 3\n", "", 1, "violation"},
      {"0 :invoke :txn [[:append 1 1]]\n0 :ok :txn [[:append 1 1]]\n0 :invoke :txn [[:r 1 nil] "
       "[:append 2 1]]\n",
       "", 4, "list-append, strict-serializable"},
  });
}

TEST(CheckQuestions, CountsTheElementsOfAListOnOneLine) {
  const std::string write = R"([[0, "invoke", "write", "line 9"], [0, "ok", "write", null], )";
  ExpectChecks({
      {write + R"([1, "invoke", "read", null], [1, "ok", "read", null]])", "", 1,
       "no order explains element 4: read returned nil"},
      {write + R"([1, "invoke", "read", null], [1, "ok", "read", null]])", "", 1,
       R"(write "line 9" -> ok   (element 2))"},
      {write + R"([1, "invoke", "read", null], [1, "ok", "read", null]])", "--output json", 1,
       R"("lines_are_elements":true)"},
      {write + R"([1, "invoke", "read", null], [1, "invoke", "read", null]])", "", 2,
       "element 4: process 1 begins an operation, but has one open since element 3"},
      {"[{:process 0 :type :invoke :f :read} #a.Op{:process 0 :type :ok :f :read :value 3}]", "", 1,
       "element 2: read returned 3"},
  });
}

TEST(CheckQuestions, CountsNoUnreadFileAsAViolation) {
  const std::string folder = NewFolder();
  std::ofstream(folder + "/a.csv") << "client,verb,key,value,start,end\n1,put,a,x,1,2\n";
  const Result result = Stampede("check " + folder);
  EXPECT_EQ(result.code, 2);
  EXPECT_EQ(result.out, "1 file could not be read.\n");
}

struct RecordedCallText {
  std::string type;
  std::string function;
  std::string value;
  std::string answer = {};  // if it is not the value
};

// What `check` says of operations in a row.
std::string CheckOfCalls(const std::vector<RecordedCallText>& calls,
                         const std::string& flags = "") {
  const std::string file = NewFolder() + "/calls.jsonl";
  std::ofstream out(file);
  for (const auto& [type, function, value, answer] : calls) {
    out << R"({"process": 3, "type": "invoke", "f": ")" << function << R"(", "value": )" << value
        << "}\n"
        << R"({"process": 3, "type": ")" << type << R"(", "f": ")" << function << R"(", "value": )"
        << (answer.empty() ? value : answer) << "}\n";
  }
  out.close();
  const Result result = Stampede("check " + file + " " + flags);
  EXPECT_EQ(result.code, 1) << result.out << result.err;
  return result.out;
}

TEST(CheckQuestions, NamesTheFailedWriteThatAnAnswerHasSeen) {
  const auto names = [](const std::string& write) {
    return testing::AllOf(testing::HasSubstr("has seen " + write + ", which failed in line 2"),
                          testing::Not(testing::HasSubstr("--initial")));
  };
  const RecordedCallText read_8 = {"ok", "read", "null", "8"};
  EXPECT_THAT(CheckOfCalls({{"fail", "write", "8"}, read_8}), names("write 8"));
  EXPECT_THAT(CheckOfCalls({{"fail", "write", "8"}, read_8}, "--consistency causal"),
              names("write 8"));
  EXPECT_THAT(CheckOfCalls({{"fail", "cas", "[3, 8]"}, read_8}), names("cas 3 8"));
  EXPECT_THAT(CheckOfCalls({{"fail", "write", "8"}, {"ok", "cas", "[8, 9]"}}), names("write 8"));
  EXPECT_THAT(
      CheckOfCalls({{"fail", "add", "5"}, {"ok", "add", "3", "null"}, read_8}, "--model counter"),
      names("add 5"));
  EXPECT_THAT(CheckOfCalls({{"fail", "enqueue", "8"}, {"ok", "dequeue", "null", "8"}}),
              names("enqueue 8"));
  EXPECT_THAT(CheckOfCalls({{"fail", "add", "8"}, {"ok", "read", "null", "[8]"}}, "--model set"),
              names("add 8"));
  EXPECT_THAT(CheckOfCalls({{"fail", "append", R"("b")"},
                            {"ok", "append", R"("a")"},
                            {"ok", "read", "null", R"("ba")"}},
                           "--model kv"),
              names(R"(append "b")"));
  EXPECT_THAT(CheckOfCalls({{"fail", "txn", R"([["w", "x", 8], ["w", "y", 9]])"},
                            {"ok", "txn", R"([["r", "x", null], ["r", "y", null]])",
                             R"([["r", "x", null], ["r", "y", 9]])"}}),
              names("write x 8, write y 9"));
}

TEST(CheckQuestions, BlamesNoFailedWriteThatTheAnswerNeedNotHaveSeen) {
  const RecordedCallText read_8 = {"ok", "read", "null", "8"};
  EXPECT_THAT(CheckOfCalls({read_8, {"fail", "write", "8"}}),
              testing::AllOf(testing::HasSubstr("--initial any"),
                             testing::Not(testing::HasSubstr("which failed"))));
  EXPECT_THAT(
      CheckOfCalls({{"fail", "write", "8"}, {"ok", "write", "8"}, {"ok", "write", "9"}, read_8}),
      testing::Not(testing::HasSubstr("which failed")));
}

TEST(CheckQuestions, HasAWordOnAReadOfNilAndOnANumberThatComesBackAsAString) {
  EXPECT_THAT(CheckOfCalls({{"ok", "write", "8"}, {"ok", "read", "null"}}),
              testing::HasSubstr("Knossos lets a read of nil match any value"));
  EXPECT_THAT(CheckOfCalls({{"ok", "write", "8"}, {"ok", "read", "null", R"("8")"}}),
              testing::HasSubstr(R"(has "8", and line 1 writes 8: a string is never equal)"));
  EXPECT_THAT(CheckOfCalls({{"ok", "write", R"("8")"}, {"ok", "read", "null", "8"}}),
              testing::HasSubstr(R"(has 8, and line 1 writes "8")"));
  EXPECT_THAT(CheckOfCalls({{"ok", "write", "8"}, {"ok", "read", "null", "9"}}),
              testing::Not(testing::ContainsRegex("Knossos|never equal")));
}

}  // namespace

}  // namespace stampede
