# Rails with the session cache that docs/connect/frameworks.md shows. With SETUP=usual, it has Rails' own.
ENV["RAILS_ENV"] = "production"
require "logger"
require "rails"
require "action_controller/railtie"

require Rack.release >= "3" ? "rackup/handler/webrick" : "rack/handler/webrick"
HANDLER = (Rack.release >= "3" ? Rackup : Rack)::Handler::WEBrick

# The guard for Rails 6.1, which hides what an error_handler raises.
class SessionCache < ActiveSupport::Cache::RedisCacheStore
  private def failsafe(*, **) = yield
end

class Site < Rails::Application
  TIMEOUTS = { connect_timeout: 600, read_timeout: 600, write_timeout: 600 } # a slow machine fails no page

  config.eager_load = false
  config.secret_key_base = "only for tests"
  config.logger = Logger.new($stderr)
  config.cache_store = :null_store

  options = { url: ENV["STORE_URL"] || "redis://#{ENV.fetch("STORE")}", **TIMEOUTS }
  sessions =
    if ENV["SETUP"] == "usual"
      ActiveSupport::Cache::RedisCacheStore.new(**options)
    elsif Rails::VERSION::MAJOR < 7
      SessionCache.new(**options)
    else
      ActiveSupport::Cache::RedisCacheStore.new(**options, error_handler: ->(exception:, **) { raise exception })
    end
  config.session_store :cache_store, cache: sessions, expire_after: 14.days

  routes.append { match "/(:button)", to: "pages#show", via: :all }
end

class PagesController < ActionController::Base
  def show
    case params[:button]
    when "login"
      reset_session
      session.update(user: params[:user], items: 0)
    when "add" then session[:items] += 1
    when "logout" then reset_session
    end

    render plain: session[:user] ? "Hello, #{session[:user]}. Items in your cart: #{session[:items]}." : "Log in"
  end
end

host, port = ARGV.fetch(0).split(":")
HANDLER.run(Site.initialize!, Host: host, Port: port)
