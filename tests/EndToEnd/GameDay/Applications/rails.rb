# Rails with its sessions in its own Redis cache, and the defaults of both. With SETUP=guard, it has the manual's guard.
ENV["RAILS_ENV"] = "production"
require "logger"
require "rails"
require "action_controller/railtie"

require Rack.release >= "3" ? "rackup/handler/webrick" : "rack/handler/webrick"
HANDLER = (Rack.release >= "3" ? Rackup : Rack)::Handler::WEBrick

class Site < Rails::Application
  config.eager_load = true
  config.cache_classes = true
  config.secret_key_base = ENV.fetch("SECRET", "only for tests")
  config.logger = Logger.new($stderr)
  config.log_level = :warn

  url = "redis://#{ENV["STORE_LOGIN"]}#{ENV.fetch("STORE")}"
  config.cache_store = :redis_cache_store, { url: url }
  if ENV["SETUP"] == "guard"
    sessions = ActiveSupport::Cache::RedisCacheStore.new(url: url, error_handler: ->(exception:, **) { raise exception })
    config.session_store :cache_store, cache: sessions, expire_after: 14.days
  else
    config.session_store :cache_store
  end

  routes.append { match "/(:button)", to: "pages#show", via: :all }
end

class PagesController < ActionController::Base
  def show
    case params[:button]
    when "login" then session[:user] = params[:user]
    when "slow" then session[:slow] = [session[:user], TCPSocket.open("127.0.0.1", ENV.fetch("GATE"), &:read)] # until the test hangs up
    when "logout" then reset_session
    end

    render plain: session[:user] ? "Hello, #{session[:user]}. Items in your cart: 0." : "Log in"
  end
end

Site.initialize!
Rack::MockRequest.new(Rails.application).get("/") # loads the rest of Rails once for all workers

# As with Unicorn, each worker serves one request at a time. Threads would all wait for the one Redis connection of their process.
host, port = ARGV.fetch(0).split(":")
close = ->(_, response) { response.keep_alive = false }
server = WEBrick::HTTPServer.new(BindAddress: host, Port: port, MaxClients: 1, RequestCallback: close, AccessLog: [])
server.mount "/", HANDLER, Rails.application
Integer(ENV.fetch("WORKERS")).times { fork { server.start } }
Process.waitall
