def apply(r, w):
    receive = w._onMessageReceivedCallback
    def mended(node, message):
        part = message.get("serialized", True)
        if part is None or (part is not True and not part[2]):
            message["commit_index"] = r.raftCommitIndex
        receive(node, message)
    w.setOnMessageReceivedCallback(mended)
