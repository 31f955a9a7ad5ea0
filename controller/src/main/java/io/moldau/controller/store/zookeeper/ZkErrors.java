package io.moldau.controller.store.zookeeper;

import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreError;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;

/** Translates ZooKeeper's result codes into the errors of the port. */
final class ZkErrors {

    private ZkErrors() {}

    /** The error for a result code other than OK. */
    static StoreError of(int resultCode) {
        Code code = Code.get(resultCode);
        if (code == null) {
            return StoreError.FAILED;
        }
        return switch (code) {
            case NONODE -> StoreError.NO_NODE;
            case NODEEXISTS -> StoreError.NODE_EXISTS;
            case BADVERSION -> StoreError.BAD_VERSION;
            case NOTEMPTY -> StoreError.NOT_EMPTY;
            case SESSIONEXPIRED, SESSIONMOVED, AUTHFAILED -> StoreError.SESSION_EXPIRED;
            case NOAUTH, INVALIDACL, SESSIONCLOSEDREQUIRESASLAUTH -> StoreError.DENIED;
            case CONNECTIONLOSS, OPERATIONTIMEOUT, REQUESTTIMEOUT -> StoreError.CONNECTION_LOSS;
            default -> StoreError.FAILED;
        };
    }

    /** The error of a request that was not sent because of an exception. */
    static StoreError of(Exception e) {
        return e instanceof KeeperException keeper ? of(keeper.code().intValue()) : StoreError.FAILED;
    }

    /** A short text for a log line: ZooKeeper's own name of the code. */
    static String describe(String operation, String path, int resultCode) {
        Code code = Code.get(resultCode);
        return operation + " " + path + ": " + (code == null ? "code " + resultCode : code.name() + meaning(code));
    }

    private static String meaning(Code code) {
        return switch (code) {
            case NOAUTH ->
                " (the ACLs in ZooKeeper do not admit this client: it needs the SASL user or the certificate name of the brokers)";
            case INVALIDACL -> " (ACLs need an identity, and ZooKeeper has accepted none from this client)";
            case SESSIONCLOSEDREQUIRESASLAUTH -> " (ZooKeeper admits only clients that authenticate)";
            case AUTHFAILED -> " (" + SessionEvent.Authentication.FAILURE + ")";
            default -> "";
        };
    }
}
